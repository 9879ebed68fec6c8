//! The regular import of the institution's directory: who comes, who changes and who has left. The plan is worked out
//! on a copy of the state, by the same rules that apply it later.

use std::collections::BTreeSet;

use crate::event::Change;
use crate::id::UserId;
use crate::person_update::{Edit, PersonUpdate};
use crate::profile::{Profile, Source};
use crate::refusal::Refusal;
use crate::reply::Reply;
use crate::request::{Action, At, Caller, Request};
use crate::state::State;
use crate::text::UserName;

/// The change that a sync makes to one account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SyncStep {
    /// The person has left the directory.
    Ended,
    Changed,
    Created,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyncedPerson {
    pub step: SyncStep,
    pub name: UserName,
    /// Number of the person's reservations that end with this step.
    pub lost_count: usize,
}

/// The difference between a directory and the accounts.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SyncPlan {
    /// Accounts that change: those that end first, then in the order of the directory.
    pub people: Vec<SyncedPerson>,
    /// The updates that make these changes, in the order in which they must be applied.
    pub updates: Vec<PersonUpdate>,
    /// People who stay as they are, with the reason.
    pub refused: Vec<(UserName, Refusal)>,
    /// Number of accounts that earlier syncs have made or taken over and that have not ended.
    pub known_count: usize,
}

impl SyncPlan {
    #[must_use]
    pub fn count(&self, step: SyncStep) -> usize {
        self.people.iter().filter(|person| person.step == step).count()
    }
}

/// Returns whether an account comes from the directory. Only such accounts end with their person's place there.
fn is_synced(profile: &Profile) -> bool {
    let has_key = profile.external_id.as_ref().is_some_and(|(_, source)| *source == Source::Sync);
    has_key || profile.named_by == Some(Source::Sync)
}

impl State {
    /// Compares the accounts with a directory, which lists everybody who belongs to the institution now.
    ///
    /// # Errors
    /// If the caller may not change people.
    pub fn plan_sync(&self, caller: Caller, directory: Vec<PersonUpdate>) -> Result<SyncPlan, Refusal> {
        let mut copy = self.clone();
        let mut plan = SyncPlan::default();
        let known = self.accounts.users.iter().flatten().filter(|user| {
            let profile = user.profile();
            is_synced(&profile) && !profile.is_service && !user.has_ended(self.at.time)
        });
        let known: Vec<(UserId, UserName)> = known.map(|user| (user.id, user.name.clone())).collect();
        plan.known_count = known.len();
        let mut present = BTreeSet::new();
        for update in directory {
            let found = self.person_in_directory(&update);
            present.extend(found);
            copy.try_update(caller, self.reopened(found, update), &mut plan)?;
        }
        let mut ended = SyncPlan::default();
        for (_, name) in known.into_iter().filter(|(id, _)| !present.contains(id)) {
            let update = PersonUpdate { ends_at: Edit::Set(self.at.time), ..PersonUpdate::of(name) };
            copy.try_update(caller, update, &mut ended)?;
        }
        for person in &mut ended.people {
            person.step = SyncStep::Ended;
        }
        plan.people.splice(0..0, ended.people);
        plan.updates.extend(ended.updates);
        plan.refused.extend(ended.refused);
        Ok(plan)
    }

    /// Adds to an update that a person is back whose account an earlier sync has ended.
    fn reopened(&self, found: Option<UserId>, update: PersonUpdate) -> PersonUpdate {
        let user = found.and_then(|id| self.accounts.user(id));
        let is_back =
            user.is_some_and(|user| user.has_ended(self.at.time) && user.profile().end_from == Some(Source::Sync));
        if is_back && update.ends_at == Edit::Keep { PersonUpdate { ends_at: Edit::Clear, ..update } } else { update }
    }

    /// Applies one update, and adds it to the plan if it changes anything.
    fn try_update(&mut self, caller: Caller, update: PersonUpdate, plan: &mut SyncPlan) -> Result<(), Refusal> {
        let action = Action::UpdatePeople { source: Source::Sync, creates: true, people: vec![update.clone()] };
        let at = At { index: self.at.index + 1, time: self.at.time };
        let applied = self.apply(at, &Request { caller, retry: None, action });
        let Reply::People(summary) = applied.reply.result? else { return Ok(()) };
        let name = update.new_name.as_ref().unwrap_or(&update.name).clone();
        if let Some((_, refusal)) = summary.refused.first() {
            plan.refused.push((name, *refusal));
            return Ok(());
        }
        let step = match (summary.created_count, summary.changed_count) {
            (0, 0) => return Ok(()),
            (0, _) => SyncStep::Changed,
            (_, _) => SyncStep::Created,
        };
        let owner = self.find_user(&name);
        let is_lost = |change: &Change| match change {
            Change::Claim { before: Some(before), after } => {
                after.holder == owner && before.state.is_blocking() && !after.state.is_blocking()
            }
            _ => false,
        };
        let lost_count = applied.events.iter().filter(|event| is_lost(&event.change)).count();
        plan.people.push(SyncedPerson { step, name, lost_count });
        plan.updates.push(update);
        Ok(())
    }
}
