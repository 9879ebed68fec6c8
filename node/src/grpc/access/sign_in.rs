//! Opens a session for a person whom a provider has verified. Every external sign-in ends here.

use std::time::Duration;

use carrel_domain::refusal::Refusal;
use carrel_domain::request::{Action, Caller, Request};
use carrel_domain::session::SignOut;
use carrel_domain::settings::SignInProvider;
use carrel_domain::sign_in::{AssertedEmail, AssertedPerson, SignIn};
use carrel_domain::text::{ExternalKey, Slug, TextError};
use carrel_proto::v1;
use tonic::Status;

use crate::convert::invalid::Invalid;
use crate::convert::names;
use crate::convert::refusal::{self, to_status};
use crate::grpc::service_context::ServiceContext;
use crate::grpc::session::SessionToken;
use carrel_replication::library::LibraryBackend;
use carrel_replication::replica::Freshness;

/// A person as a provider describes them, in its own words.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VerifiedPerson {
    /// The provider's permanent key for the person.
    pub subject: String,
    pub login: Option<String>,
    pub external_id: Option<String>,
    pub display_name: Option<String>,
    pub email: Option<String>,
    pub is_email_verified: bool,
    pub card_number: Option<String>,
    /// Language tag, for example "de-AT".
    pub language: Option<String>,
    pub groups: Vec<String>,
    /// The provider's own name of its session, for a log-out that begins there.
    pub provider_session: Option<String>,
}

impl VerifiedPerson {
    /// Returns the request that signs the person in. Optional values that the library cannot store are left out.
    ///
    /// # Errors
    /// If the subject or the login cannot be used.
    pub fn sign_in(&self, provider: &SignInProvider, token: &SessionToken) -> Result<SignIn, Invalid> {
        let subject = ExternalKey::new(&self.subject).map_err(|problem| Invalid::field("subject", problem))?;
        let login = self.login.as_deref().map(|login| names::user_id("login", login)).transpose()?;
        let mapped = provider.groups_of(self.groups.iter().map(String::as_str));
        if mapped.left_out > 0 {
            let (provider, count) = (&provider.name, mapped.left_out);
            tracing::debug!(%provider, count, "some groups of the provider have no counterpart here");
        }
        // "de-AT" and "de_AT" are the same language tag.
        let language = self.language.as_deref().map(|tag| tag.replace('_', "-").to_ascii_lowercase());
        let address = usable(self.email.as_deref());
        let person = AssertedPerson {
            login,
            external_id: usable(self.external_id.as_deref()),
            display_name: usable(self.display_name.as_deref()),
            email: address.map(|address| AssertedEmail { address, is_verified: self.is_email_verified }),
            card_number: usable(self.card_number.as_deref()),
            language: usable(language.as_deref()),
            groups: mapped.groups,
        };
        let provider_session = usable(self.provider_session.as_deref());
        Ok(SignIn { provider: provider.name.clone(), subject, person, token: token.digest(), provider_session })
    }
}

fn usable<T: TryFrom<String, Error = TextError>>(value: Option<&str>) -> Option<T> {
    T::try_from(value?.trim().to_owned()).ok()
}

impl<L: LibraryBackend> ServiceContext<L> {
    /// Returns a provider from the settings in force.
    ///
    /// # Errors
    /// If there is no such provider, or if this node cannot read the current settings.
    pub async fn provider(&self, name: &Slug) -> Result<SignInProvider, Status> {
        let view = self.library.read(Freshness::Linearizable).await.map_err(refusal::read_error)?;
        view.settings().provider(name).cloned().ok_or_else(|| to_status(Refusal::ProviderNotFound))
    }

    /// Opens a session. The answer contains the token, unless `keeps_token` says that a cookie has it.
    ///
    /// # Errors
    /// If the person may not sign in, or if the cluster cannot write.
    pub async fn sign_in(
        &self,
        provider: &SignInProvider,
        person: &VerifiedPerson,
        token: &SessionToken,
        keeps_token: bool,
        within: Duration,
    ) -> Result<v1::LoginResponse, Status> {
        let sign_in = Box::new(person.sign_in(provider, token)?);
        let request = Request { caller: Caller::Anonymous, retry: None, action: Action::SignIn { sign_in } };
        let answer = self.library.write(request, within).await.map_err(refusal::write_error)?;
        let done = self.decided(answer).done().map_err(to_status)?;
        done.login(if keeps_token { String::new() } else { token.to_text() })
    }

    /// Ends the sessions of a person who has logged out at the provider.
    ///
    /// # Errors
    /// If there is no such provider, or if the cluster cannot write.
    pub async fn sign_out(&self, sign_out: SignOut, within: Duration) -> Result<(), Status> {
        let action = Action::SignOut { sign_out: Box::new(sign_out) };
        let request = Request { caller: Caller::Anonymous, retry: None, action };
        let answer = self.library.write(request, within).await.map_err(refusal::write_error)?;
        self.decided(answer).done().map(drop).map_err(to_status)
    }
}
