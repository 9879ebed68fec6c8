//! Compiles the .proto files in Rust: no protoc is needed.

use std::path::PathBuf;
use std::{env, fs, io};

use prost_types::FileDescriptorSet;
use prost_types::field_descriptor_proto::Type;

const FILES: [&str; 29] = [
    "carrel/v1/commit.proto",
    "carrel/v1/account.proto",
    "carrel/v1/auth.proto",
    "carrel/v1/user.proto",
    "carrel/v1/effect.proto",
    "carrel/v1/file.proto",
    "carrel/v1/catalog.proto",
    "carrel/v1/seat.proto",
    "carrel/v1/reservation.proto",
    "carrel/v1/waitlist.proto",
    "carrel/v1/inbox.proto",
    "carrel/v1/message.proto",
    "carrel/v1/report.proto",
    "carrel/v1/role.proto",
    "carrel/v1/audit.proto",
    "carrel/v1/calendar.proto",
    "carrel/v1/integration.proto",
    "carrel/v1/exchange.proto",
    "carrel/v1/live.proto",
    "carrel/v1/sign_in.proto",
    "carrel/v1/settings.proto",
    "carrel/v1/token.proto",
    "carrel/v1/delivery.proto",
    "carrel/admin/v1/cluster.proto",
    "carrel/admin/v1/projection.proto",
    "carrel/admin/v1/privacy.proto",
    "carrel/admin/v1/machine.proto",
    "carrel/admin/v1/doctor.proto",
    "carrel/peer/v1/peer.proto",
];

fn main() -> io::Result<()> {
    println!("cargo:rerun-if-changed=proto");
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets OUT_DIR"));
    let mut compiler = protox::Compiler::new(["proto"]).map_err(io::Error::other)?;
    compiler.include_source_info(true).include_imports(true).open_files(FILES).map_err(io::Error::other)?;
    // The types of prost drop options that they do not know, such as the HTTP path of a method. The compiler keeps
    // them.
    fs::write(out.join("descriptors.bin"), compiler.encode_file_descriptor_set())?;
    let mut descriptors = compiler.file_descriptor_set();
    leave_encoded(&mut descriptors, "SearchSeatsResponse", "seats");
    let mut config = tonic_prost_build::Config::new();
    // Every message knows its full name, which JSON conversion needs to find the descriptor.
    config.enable_type_names();
    tonic_prost_build::configure()
        // Entries are passed to and from the log unchanged.
        .bytes(".carrel.peer.v1")
        // Calls on shared streams are also passed on unchanged.
        .bytes(".carrel.v1.ExchangeRequest")
        .bytes(".carrel.v1.ExchangeResponse")
        .bytes(".carrel.v1.SearchSeatsResponse")
        .btree_map(".")
        .compile_fds_with_config(descriptors, config)
}

/// Changes a field of messages to a field of encoded messages, with the prefix "encoded_". This affects only the Rust
/// code; the encoding stays the same. The sender has these messages encoded already, and the receiver need not decode
/// each one.
fn leave_encoded(descriptors: &mut FileDescriptorSet, message: &str, field: &str) {
    let messages = descriptors.file.iter_mut().flat_map(|file| &mut file.message_type);
    let mut fields = messages.filter(|found| found.name() == message).flat_map(|found| &mut found.field);
    let found = fields.find(|found| found.name() == field).expect("the field is in the .proto files");
    found.set_type(Type::Bytes);
    found.type_name = None;
    found.name = Some(format!("encoded_{field}"));
}
