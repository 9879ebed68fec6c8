//! Services of the admin port.

pub mod cluster;
pub(in crate::grpc) mod clock;
pub(in crate::grpc) mod upgrade;
pub(in crate::grpc) mod backup;
pub mod projection;
pub mod privacy;
pub mod machines;
pub mod doctor;
