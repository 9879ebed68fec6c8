//! The side effects of one entry: the events that it made, with their positions and causes.

use crate::event::{Cause, Change, Event, Reason};
use crate::id::Position;
use crate::request::At;
use crate::text::Title;
use crate::time::Timestamp;

#[derive(Clone, Debug)]
pub(crate) struct Effects {
    at: At,
    next_ordinal: u32,
    cause: Cause,
    events: Vec<Event>,
}

impl Effects {
    /// Starts with the passing of time as the cause.
    pub fn new(at: At) -> Self {
        Self { at, next_ordinal: 0, cause: Cause::time(Reason::TimePassed), events: Vec::new() }
    }

    /// Continues an entry that was applied before, with positions that it has not used.
    pub fn after_entry(at: At) -> Self {
        Self { next_ordinal: 1 << 30, ..Self::new(at) }
    }

    pub fn at(&self) -> At {
        self.at
    }

    pub fn now(&self) -> Timestamp {
        self.at.time
    }

    /// Continues at the true time after a repair of the clock.
    pub fn set_back(&mut self, to: Timestamp) {
        self.at.time = to;
    }

    /// Returns a new position in the order of all events.
    pub fn next_position(&mut self) -> Position {
        let position = Position { index: self.at.index, ordinal: self.next_ordinal };
        self.next_ordinal += 1;
        position
    }

    /// Sets the cause of the following events.
    pub fn because(&mut self, cause: Cause) {
        self.cause = cause;
    }

    /// Sets the note of staff for the following events.
    pub fn noted(&mut self, note: Option<&Title>) {
        self.cause.note = note.cloned();
    }

    /// Returns the note of staff.
    pub fn note(&self) -> Option<&Title> {
        self.cause.note.as_ref()
    }

    pub fn happened(&mut self, change: Change) {
        self.events.push(Event { cause: self.cause.clone(), change });
    }

    /// Events so far, in order.
    pub fn events(&self) -> &[Event] {
        &self.events
    }

    pub fn into_events(self) -> Vec<Event> {
        self.events
    }
}
