//! Commands that find, book and close seats.

pub(super) mod booking;
pub(super) mod booking_args;
pub(super) mod reservations;
pub(super) mod seats;
pub(super) mod seat_filter;
pub(super) mod staff_seats;
pub(super) mod waitlist;
