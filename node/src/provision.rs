//! Tasks that the leader does by itself, with ordinary requests: choose the newest rules for a new library, create the
//! first admin, import the first catalogue, create the key for check-in codes, and add the local days that the rules
//! need. Every task may run twice or stop at any point, because the state shows what is missing.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Context;
use carrel_domain::account::PasswordHash;
use carrel_domain::dispatch::{DispatchChange, DispatchKey};
use carrel_domain::id::BranchId;
use carrel_domain::public_access::PublicAccess;
use carrel_domain::request::{Action, SeatChange};
use carrel_domain::state::State;
use carrel_domain::text::UserName;
use carrel_domain::upgrade::RulesVersion;

use crate::config::NodeConfig;
use crate::convert;
use crate::convert::presence_code;
use crate::passwords::Passwords;
use crate::text_file;
use carrel_projection::opening_hours;
use carrel_replication::live::LiveReplica;
use carrel_replication::replica::WriteError;

/// Longest pause between two checks for missing things. A local midnight is noticed within this time.
const LOOK_EVERY: Duration = Duration::from_secs(10);
/// Time for all nodes of a new cluster to answer. After that, the library begins with the old rules.
const ALL_KNOW_LIMIT: Duration = Duration::from_secs(5);
/// Pause after a check that found something missing, and while changes arrive.
const LOOK_SOON: Duration = Duration::from_millis(20);

/// First admin, first catalogue and settings from the command line, read and checked before the node starts.
#[derive(Debug, Default)]
pub struct InitialData {
    admin: Option<(UserName, PasswordHash)>,
    catalog: Option<Arc<carrel_domain::catalog::Draft>>,
    flags: PublicAccess,
}

impl InitialData {
    /// # Errors
    /// Returns an error if a file cannot be read or is invalid.
    pub async fn read(config: &NodeConfig, passwords: &Passwords) -> anyhow::Result<Self> {
        let admin = match &config.first_admin_file {
            Some(file) => Some(read_admin(file, passwords).await?),
            None => None,
        };
        let catalog = match &config.first_catalog_file {
            Some(file) => {
                let wire = crate::catalog::read_file(file, None)?.catalog;
                let draft = convert::catalog::to_draft(&wire);
                let draft = draft.map_err(|faults| anyhow::anyhow!("{}: {} faults", file.display(), faults.len()))?;
                for warning in convert::catalog::warnings(&draft) {
                    tracing::warn!(file = %file.display(), "the first catalogue may not mean what it says: {warning}");
                }
                Some(Arc::new(draft))
            }
            None => None,
        };
        Ok(Self { admin, catalog, flags: config.public_access()? })
    }
}

/// Reads a user name and a password, in the format of the first admin's file.
///
/// # Errors
/// Returns an error if the file cannot be read or a line is missing.
pub fn read_credentials(file: &Path) -> anyhow::Result<(String, String)> {
    let bytes = std::fs::read(file).with_context(|| format!("cannot read {}", file.display()))?;
    let text = text_file::decode(&bytes).with_context(|| format!("cannot read {}", file.display()))?;
    let mut lines = text.lines();
    let (Some(name), Some(password)) = (lines.next(), lines.next()) else {
        anyhow::bail!("{} needs a name on its first line and a password on its second", file.display());
    };
    Ok((name.to_owned(), password.to_owned()))
}

async fn read_admin(file: &Path, passwords: &Passwords) -> anyhow::Result<(UserName, PasswordHash)> {
    let (name, password) = read_credentials(file)?;
    let name = UserName::new(&name).with_context(|| format!("the name in {}", file.display()))?;
    let hash = passwords.hash(password).await.context("cannot hash the first admin's password")?;
    Ok((name, hash))
}

/// Runs as long as the node does, and acts only while it is the leader.
pub async fn run(replica: LiveReplica, first: InitialData) {
    let leadership = replica.leadership();
    let mut changes = replica.changes();
    let mut seen = None;
    let mut refused = None;
    let mut has_begun = false;
    loop {
        let mut pause = LOOK_EVERY;
        if leadership.get().is_some() {
            has_begun = has_begun || begin_with_newest_rules(&replica).await;
            let view = replica.view();
            // The result depends only on the catalogue, the admins, the key, the rules and the hour.
            let has_key = view.presence_key().is_some();
            let key = (view.catalog().revision, view.has_admin(), has_key, view.rules(), view.at().time.0 / HOUR_US);
            // A refused request would be refused again while nothing has changed, for example if the admin's name is
            // taken.
            let is_refused = refused.is_some_and(|(at, when): (_, Instant)| at == key && when.elapsed() < LOOK_EVERY);
            if seen != Some(key) && !is_refused {
                let wanted = missing(&view, &first);
                if wanted.is_empty() {
                    seen = Some(key);
                } else {
                    pause = LOOK_SOON;
                }
                for action in wanted {
                    match replica.propose_system(action).await {
                        Ok(answer) => {
                            if let Err(refusal) = answer.result {
                                tracing::warn!(
                                    ?refusal,
                                    "the first admin or the first catalogue was refused; will retry"
                                );
                                refused = Some((key, Instant::now()));
                            }
                        }
                        Err(error) => {
                            tracing::debug!(%error, "a startup request failed and will be retried");
                            break;
                        }
                    }
                }
            }
        } else {
            seen = None;
        }
        let wait = async {
            changes.changed().await;
            tokio::time::sleep(LOOK_SOON).await;
        };
        let _ = tokio::time::timeout(pause, wait).await;
    }
}

/// Sets the newest rules for a library that is not in use yet, because it never has to return to an earlier release.
/// Other members may still be starting, so the function waits until the cluster is formed. Returns false if another
/// node becomes the leader.
async fn begin_with_newest_rules(replica: &LiveReplica) -> bool {
    let is_new = |view: &State| view.is_unused() && view.rules() < RulesVersion::NEWEST;
    let mut refused_since = None;
    while is_new(&replica.view()) {
        if replica.leadership().get().is_none() {
            return false;
        }
        if replica.serving().is_ok() {
            let raised = replica.propose_system(Action::FinishUpgrade { rules: RulesVersion::NEWEST }).await;
            let since = *refused_since.get_or_insert_with(Instant::now);
            if raised == Err(WriteError::EarlierRelease) && since.elapsed() > ALL_KNOW_LIMIT {
                tracing::warn!(
                    "a node does not answer or runs an earlier release: the library starts with the old rules"
                );
                break;
            }
        }
        tokio::time::sleep(LOOK_SOON).await;
    }
    true
}

const HOUR_US: i64 = 3_600_000_000;

fn missing(view: &State, first: &InitialData) -> Vec<Action> {
    let mut actions = Vec::new();
    if let (false, Some((name, password))) = (view.has_admin(), &first.admin) {
        let (name, password) = (name.clone(), password.clone());
        actions.push(Action::CreateFirstAdmin { name, password });
    }
    if let (0, Some(draft)) = (view.catalog().revision, &first.catalog) {
        let mut draft = Box::new(draft.as_ref().clone());
        let (group_rules, expected_revision) = (draft.take_group_rules(), Some(0));
        actions.push(if group_rules.is_empty() {
            Action::ImportCatalog { draft, expected_revision }
        } else {
            let change = SeatChange::Import { draft, group_rules, expected_revision, calendar: Vec::new() };
            Action::ChangeSeats { change, expected: None }
        });
    }
    let configure = Action::Configure { flags: first.flags.clone() };
    if !view.is_configured_with(&first.flags) && view.allows(&configure) {
        actions.push(configure);
    }
    let mut key = [0; 32];
    if view.dispatch_key().is_none() && getrandom::fill(&mut key).is_ok() {
        let set_key = Action::ChangeDispatch { change: DispatchChange::SetKey(DispatchKey(key)) };
        actions.extend(view.allows(&set_key).then_some(set_key));
    }
    if view.presence_key().is_none() {
        match presence_code::draw_secret() {
            Ok(secret) => actions.push(Action::SetPresenceKey { secret }),
            Err(error) => tracing::error!(%error, "cannot create the key for check-in codes; will retry"),
        }
    }
    actions.extend(view.catalog().branches().filter_map(|(id, _)| missing_days(view, id)));
    actions
}

fn missing_days(view: &State, id: BranchId) -> Option<Action> {
    match opening_hours::fill(view, id) {
        Ok(action) => action,
        Err(error) => {
            // The node that accepted the import knew this time zone, so this computer may have fewer of them.
            let branch = &view.catalog().branch(id).slug;
            tracing::error!(%branch, %error, "cannot compute the opening hours of the branch on this computer");
            None
        }
    }
}

#[cfg(test)]
mod tests {
    use carrel_domain::format::{SnapshotReader, snapshot};
    use carrel_domain::presence::PresenceKey;
    use carrel_domain::request::{At, Request};

    use super::*;

    fn draws_a_key(view: &State) -> bool {
        let wanted = missing(view, &InitialData::default());
        wanted.iter().any(|action| matches!(action, Action::SetPresenceKey { .. }))
    }

    #[test]
    fn the_key_of_codes_is_drawn_once_and_by_whoever_leads_first() {
        let mut state = State::default();
        assert!(draws_a_key(&state));
        // Two leaders may each have requested a key. The later one counts for all.
        for action in [missing(&state, &InitialData::default()), missing(&state, &InitialData::default())].concat() {
            let at = At { index: state.at().index + 1, time: state.at().time };
            state.apply(at, &Request::system(action)).reply.result.expect("the cluster may");
        }
        assert_eq!(state.presence_key().map(|key| key.revision), Some(2));
        assert!(!draws_a_key(&state));
        // The next leader has the key from a snapshot.
        let key: Option<PresenceKey> = state.presence_key().cloned();
        let mut reader = SnapshotReader::default();
        for chunk in snapshot(state) {
            reader.read(&chunk).expect("a whole snapshot");
        }
        let restored = reader.finish().expect("a whole snapshot");
        assert_eq!(restored.presence_key(), key.as_ref());
        assert!(!draws_a_key(&restored));
    }
}
