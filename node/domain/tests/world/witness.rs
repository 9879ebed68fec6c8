//! Checks that compare one state with the next, and decisions with explanations.

use std::collections::BTreeMap;

use carrel_domain::event::{Change, Reason};
use carrel_domain::explanation::Alternative;
use carrel_domain::id::{Position, RequestId, TokenDigest, UserId};
use carrel_domain::invariants::Ledger;
use carrel_domain::query::ClaimView;
use carrel_domain::refusal::Refusal;
use carrel_domain::reply::{Answer, Applied, Reply};
use carrel_domain::request::{Action, ActionName, At, BookingRequest, Caller, Request, RetryKey, SeatName};
use carrel_domain::state::State;
use carrel_domain::text::Glob;
use carrel_domain::time::Interval;
use proptest::prelude::*;

use crate::world::{anonymous, wish};

#[derive(Default)]
pub struct Witness {
    pub ledger: Ledger,
    pub read_up_to: BTreeMap<UserId, Position>,
    pub first_answers: BTreeMap<(Option<UserId>, RequestId), Answer>,
    /// Each merge, as the account that went and its target, oldest first.
    pub merges: Vec<(UserId, UserId)>,
}

impl Witness {
    pub fn watch(&mut self, applied: &Applied) -> Result<(), TestCaseError> {
        self.ledger.follow(&applied.events);
        for event in &applied.events {
            if let Change::UsersMerged { from, into } = event.change {
                self.merges.push((from, into));
            }
            let Change::Claim { before, after: claim } = &event.change else { continue };
            match before {
                Some(before) => {
                    let is_repair = event.cause.reason == Reason::Asked(ActionName::RepairClock);
                    prop_assert!(before.state.is_blocking() || is_repair, "I6: {before:?} became {claim:?}");
                    prop_assert_eq!(claim.revision, before.revision + 1);
                    prop_assert_eq!((before.holder, before.created_at), (claim.holder, claim.created_at));
                    if !claim.state.is_blocking() {
                        prop_assert_eq!((before.seat, before.interval), (claim.seat, claim.interval));
                    }
                }
                None => prop_assert_eq!(claim.revision, 1),
            }
        }
        Ok(())
    }

    /// Returns an answer without names, in which bookings and waits belong to the accounts that took them over.
    fn after_merges(&self, result: &Result<Reply, Refusal>) -> Result<Reply, Refusal> {
        let target = |user| self.merges.iter().fold(user, |user, &(from, into)| if user == from { into } else { user });
        let follow = |view: &mut ClaimView| view.claim.holder = view.claim.holder.map(target);
        let mut result = without_names(result);
        match &mut result {
            Ok(Reply::Claim(view)) => follow(view),
            Ok(Reply::Claims(views)) => views.iter_mut().flatten().for_each(follow),
            Ok(Reply::Wait(view)) => view.wait.user = target(view.wait.user),
            // Two recipients may have become one.
            Ok(Reply::Message(view)) if !self.merges.is_empty() => view.recipients.dedup(),
            _ => {}
        }
        result
    }

    /// I5: a retry gets the first answer. Exceptions are data that was deleted since, and claims that ended long before
    /// the first request and were archived.
    pub fn compare(
        &mut self,
        state: &State,
        user: Option<UserId>,
        retry: RetryKey,
        answer: &Answer,
    ) -> Result<(), TestCaseError> {
        if answer.replayed {
            let first = &self.first_answers[&(user, retry.id)];
            prop_assert_eq!(first.at, answer.at);
            let is_gone = match (&first.result, &answer.result) {
                (_, Err(Refusal::MessageNotFound)) => true,
                (Ok(Reply::Claim(ClaimView { claim, .. })), Err(Refusal::ReservationNotFound)) => {
                    claim.changed_at < first.at.time && state.is_let_go(claim.id)
                }
                _ => false,
            };
            // The first rules rebuild a wait from the state, where a later clock of the branch may have moved it.
            let is_moved = match (&first.result, &answer.result) {
                (Ok(Reply::Wait(first)), Ok(Reply::Wait(later))) => {
                    first.wait.id == later.wait.id && first.wait.interval != later.wait.interval
                }
                _ => false,
            };
            if !is_gone && !is_moved {
                prop_assert_eq!(self.after_merges(&first.result), self.after_merges(&answer.result));
            }
        } else {
            self.first_answers.insert((user, retry.id), answer.clone());
        }
        Ok(())
    }
}

/// Decisions and explanations agree. A refusal comes first in the explanation, and every alternative would be granted.
pub fn explained(state: &State, user: UserId, interval: Option<Interval>) -> Result<(), TestCaseError> {
    let Some(interval) = interval else { return Ok(()) };
    let caller = state.users(&Glob::new("*").expect("a glob"), None, usize::MAX).items;
    let caller = caller.into_iter().find(|view| view.id == user).expect("somebody with an account");
    let token = TokenDigest([0xee; 16]);
    let mut copy = state.clone();
    let at = At { index: state.at().index + 1, time: state.at().time };
    // People of a sign-in provider and programs have no password.
    let Some(credentials) = state.credentials(&caller.name) else { return Ok(()) };
    let log_in = anonymous(Action::StartSession { user, password: credentials.password, token });
    if copy.apply(at, &log_in).reply.result.is_err() {
        // The password alone is not enough for an account with a second factor.
        return Ok(());
    }
    if copy.next_deadline().is_some_and(|due| due <= copy.at().time.plus_us(1)) {
        // A deadline before the request may change the answer.
        return Ok(());
    }
    let ask = |wish: BookingRequest| {
        copy.validate(&Request { caller: Caller::Session(token), retry: None, action: Action::Reserve { wish } }).result
    };
    for at in 0..12 {
        let wish = wish(at, interval);
        match (copy.explain(user, &wish), ask(wish.clone())) {
            (Ok(explanation), Ok(_)) => prop_assert_eq!(explanation.failing, vec![]),
            (Ok(explanation), Err(refusal)) => {
                let first = explanation.failing.first().copied();
                prop_assert!(first.is_some(), "{refusal:?} is not explained");
                // The explanation for an area is about its first seat.
                if at < 9 {
                    prop_assert_eq!(first, Some(refusal));
                }
                for Alternative { seat, interval, .. } in explanation.alternatives {
                    let seat = SeatName { branch: seat.branch, seat: seat.seat };
                    let granted = ask(BookingRequest::of_seat(seat.clone(), interval));
                    prop_assert!(granted.is_ok(), "{seat:?} for {interval:?} instead: {granted:?}");
                }
            }
            (Err(refusal), outcome) => prop_assert_eq!(Err(refusal), outcome),
        }
    }
    Ok(())
}

/// Removes the names of deleted accounts, which later answers do not contain. It also clears `exempt` and `previous`,
/// which a new time zone or a merge can change later and which no answer of the API contains.
pub fn without_names(result: &Result<Reply, Refusal>) -> Result<Reply, Refusal> {
    let clear = |view: &mut ClaimView| (view.holder, view.claim.exempt, view.claim.previous) = (None, false, None);
    let mut result = result.clone();
    match &mut result {
        Ok(Reply::Claim(view)) => clear(view),
        Ok(Reply::Claims(views)) => views.iter_mut().flatten().for_each(clear),
        Ok(Reply::Wait(view)) => view.user = None,
        Ok(Reply::Message(view)) => {
            view.sender = None;
            view.recipients.fill(None);
        }
        _ => {}
    }
    result
}
