//! Tests the projection with a real Postgres: everything that can go wrong with one. After each failure, the rows must
//! equal the state.

#[path = "../first_light/stage.rs"]
#[expect(dead_code, reason = "the stage is shared, and nothing here uses all of it")]
mod stage;

#[path = "../chaos/shim.rs"]
#[expect(dead_code, reason = "of what stands under a replica only its clock is wanted here")]
mod shim;

#[path = "../storage/small_disk.rs"]
mod small_disk;

mod ages;
mod bad_input;
mod counted;
mod database;
mod disk_and_tls;
mod following;
mod forgetting;
mod history;
mod hosted;
mod proxy;
mod world;
