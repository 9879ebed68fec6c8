//! Log-in with a password that a directory checks: LDAP, Active Directory or a library system. The form and the limits
//! are those of every log-in.

use std::net::IpAddr;
use std::time::Instant;

use carrel_domain::settings::SignInProvider;
use carrel_domain::state::State;
use carrel_domain::text::UserName;
use carrel_proto::v1;
use tonic::Status;

use crate::convert::refusal::{self, credentials_invalid};
use crate::directory::{DirectoryError, DirectoryPerson};
use crate::grpc::auth::{AuthHandler, tell_owner};
use crate::grpc::bounds::Deadline;
use crate::grpc::session::SessionToken;
use crate::grpc::sign_in::VerifiedPerson;
use crate::grpc::wrong_passwords::{FREE, Guess};
use carrel_replication::library::LibraryBackend;

/// A log-in that no password in Carrel has decided.
pub(in crate::grpc) struct DirectoryAttempt<'a> {
    pub name: &'a UserName,
    pub network: IpAddr,
    pub password: &'a str,
    /// `None` if the attempt was counted already, because it did not fit the password in Carrel.
    pub guess: Option<Guess>,
    pub token: &'a SessionToken,
    /// The token goes into a cookie and not into the answer.
    pub keeps_token: bool,
    pub deadline: Deadline,
}

/// Returns the directories that may know a person with this name. An account with a password in Carrel is asked about
/// only if it is linked with an identity outside: otherwise, the directory could mean somebody else.
pub(in crate::grpc) fn directories_for(view: &State, name: &UserName) -> Vec<SignInProvider> {
    let all = view.settings().providers.iter().filter(|provider| provider.kind.takes_password());
    match view.credentials(name) {
        Some(credentials) if !view.is_known_outside(credentials.user) => Vec::new(),
        Some(_) | None => all.cloned().collect(),
    }
}

impl<L: LibraryBackend> AuthHandler<L> {
    /// Asks the directories one after the other, and opens a session for the first that confirms the password.
    pub(in crate::grpc) async fn log_in_at(
        &self,
        directories: &[SignInProvider],
        attempt: DirectoryAttempt<'_>,
    ) -> Result<v1::LoginResponse, Status> {
        let DirectoryAttempt { name, network, password, guess, token, keeps_token, deadline } = attempt;
        let counts = &self.0.wrong_passwords;
        if guess.is_some() {
            counts.begin(name, network, Instant::now()).map_err(refusal::too_many_wrong_passwords)?;
        }
        let mut trouble = None;
        for directory in directories {
            let refused = match self.0.directories.check(directory, name.as_str(), password).await {
                Ok(person) => {
                    counts.was_right(name);
                    let person = VerifiedPerson::from(person);
                    return self.0.sign_in(directory, &person, token, keeps_token, deadline.remaining()).await;
                }
                Err(DirectoryError::WrongPassword) => continue,
                Err(DirectoryError::PasswordExpired) => refusal::password_expired(),
                Err(DirectoryError::Blocked) => refusal::account_blocked(),
                // The reason is in the log.
                Err(DirectoryError::Unavailable(_)) => refusal::directory_unavailable(),
            };
            trouble = trouble.or(Some(refused));
        }
        if let Some(trouble) = trouble {
            return Err(trouble);
        }
        let Some(guess) = guess else { return Err(credentials_invalid()) };
        if counts.was_wrong(name, network, guess, Instant::now()) == FREE {
            tokio::spawn(tell_owner(self.0.library.clone(), name.clone()));
        }
        Err(credentials_invalid())
    }
}

impl From<DirectoryPerson> for VerifiedPerson {
    fn from(person: DirectoryPerson) -> Self {
        let DirectoryPerson { subject, login, external_id, display_name, email, card_number, language, groups } =
            person;
        let login = Some(login).filter(|login| !login.is_empty());
        // A directory does not say whether somebody has proven an address. The settings can trust its domain.
        Self { subject, login, external_id, display_name, email, card_number, language, groups, ..Self::default() }
    }
}
