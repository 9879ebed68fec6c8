//! Guards for data on NFS and SMB, which two machines can mount at once. Only the server's locks keep one of them out.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

/// Type of NFS, as in Linux's `magic.h`.
const NFS_TYPE: u32 = 0x6969;
const NETWORK_FILE_SYSTEMS: [&str; 4] = ["nfs", "nfs4", "cifs", "smb3"];
/// Mount options with which the server never learns of a lock.
const LOCAL_LOCKS: [&str; 4] = ["nolock", "local_lock=all", "local_lock=flock", "nobrl"];

/// Returns whether a directory is on a server. Fails if its locks do not reach that server.
pub fn check(dir: &Path) -> io::Result<bool> {
    let device = fs::metadata(dir)?.dev();
    let device = format!("{}:{}", rustix::fs::major(device), rustix::fs::minor(device));
    // A chroot may have no /proc.
    let mounts = fs::read("/proc/self/mountinfo").unwrap_or_default();
    let is_remote = check_mount(&String::from_utf8_lossy(&mounts), &device)?;
    if is_remote {
        tracing::warn!(dir = %dir.display(), "the data is on a network file system, so bookings wait for slow syncs");
    }
    Ok(is_remote)
}

fn check_mount(mounts: &str, device: &str) -> io::Result<bool> {
    let mount = mounts.lines().find(|line| line.split(' ').nth(2) == Some(device));
    let (_, described) = mount.and_then(|line| line.split_once(" - ")).unwrap_or_default();
    let mut words = described.split([' ', ',']);
    if !words.next().is_some_and(|kind| NETWORK_FILE_SYSTEMS.contains(&kind)) {
        return Ok(false);
    }
    match words.find(|option| LOCAL_LOCKS.contains(option)) {
        None => Ok(true),
        Some(option) => Err(io::Error::other(format!(
            "it is mounted with {option}, so two machines could write the same log: remove that option, or use block storage"
        ))),
    }
}

/// Makes writes to a file on NFS fail once the server has dropped the locks of this machine, for example during a
/// partition. Linux does that for every file with a lock.
pub fn fence(file: &File) -> io::Result<()> {
    // The type has another width on each architecture, and 32 significant bits.
    if rustix::fs::fstatfs(file)?.f_type as u32 == NFS_TYPE { file.lock_shared() } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mount_whose_locks_stay_on_one_machine_is_refused() {
        let mounts = "22 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw\n\
            90 22 0:50 / /a rw - nfs4 files:/a rw,vers=4.2,hard,local_lock=none\n\
            91 22 0:51 / /b rw - nfs files:/b rw,vers=3,nolock,local_lock=all\n\
            92 22 0:52 / /c rw - nfs4 files:/c rw,vers=4.1,local_lock=flock\n\
            93 22 0:53 / /d rw - cifs //files/d rw,vers=3.1.1,nobrl\n";
        let checked = ["8:1", "0:50", "0:51", "0:52", "0:53", "0:5"].map(|device| check_mount(mounts, device).ok());
        assert_eq!(checked, [Some(false), Some(true), None, None, None, Some(false)]);
    }
}
