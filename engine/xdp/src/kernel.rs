//! System calls, and memory that is shared with the kernel. This is the only unsafe code in this crate.
//!
//! Each function is safe to call: pointers for the kernel refer to values that outlive the call, with the lengths of
//! these values.

#![allow(unsafe_code)]

use std::fs::File;
use std::io;
use std::mem::{size_of, size_of_val, zeroed};
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};
use std::ptr::{null, null_mut};
use std::slice;
use std::sync::atomic::AtomicU32;

use libc::{c_int, c_long};

fn checked(returned: impl Into<c_long>) -> io::Result<c_int> {
    match returned.into() {
        ..0 => Err(io::Error::last_os_error()),
        value => Ok(value as c_int),
    }
}

/// Takes ownership of the descriptor that a system call returned.
///
/// # Safety
///
/// `returned` is the result of a call that opens a descriptor.
unsafe fn opened(returned: impl Into<c_long>) -> io::Result<OwnedFd> {
    // SAFETY: the descriptor is new, and no one else owns it.
    checked(returned).map(|raw| unsafe { OwnedFd::from_raw_fd(raw) })
}

/// Runs a command of the `bpf` system call.
///
/// # Safety
///
/// Each attribute that is an address must point to as many bytes as the command reads or writes there.
unsafe fn bpf(command: c_int, attributes: &[u64]) -> c_long {
    // SAFETY: the kernel treats attributes that are left out as zeros, and the commands used here change no
    // attribute.
    unsafe {
        libc::syscall(
            libc::SYS_bpf,
            command,
            attributes.as_ptr(),
            size_of_val(attributes),
        )
    }
}

/// Packs two consecutive 32-bit attributes of a BPF command into one word.
fn pair(first: u32, second: u32) -> u64 {
    let mut bytes = [0; 8];
    bytes[..4].copy_from_slice(&first.to_ne_bytes());
    bytes[4..].copy_from_slice(&second.to_ne_bytes());
    u64::from_ne_bytes(bytes)
}

/// A BPF map with keys of `KEY` bytes, and values of four bytes.
pub struct Map<const KEY: usize>(OwnedFd);

impl<const KEY: usize> Map<KEY> {
    /// `kind` is a `bpf_map_type`.
    pub fn create(kind: u32, capacity: u32) -> io::Result<Self> {
        const MAP_CREATE: c_int = 0;
        // SAFETY: no addresses.
        unsafe { opened(bpf(MAP_CREATE, &[pair(kind, KEY as u32), pair(4, capacity)])).map(Self) }
    }

    /// A map that another process created. Returns an error if its keys or values have other sizes.
    pub fn adopt(map: OwnedFd) -> io::Result<Self> {
        let description = std::fs::read_to_string(format!("/proc/self/fdinfo/{}", map.as_raw_fd()))?;
        if description.contains(&format!("\nkey_size:\t{KEY}\nvalue_size:\t4\n")) {
            Ok(Self(map))
        } else {
            Err(io::ErrorKind::InvalidInput.into())
        }
    }

    /// Adds or replaces an entry.
    pub fn insert(&self, key: &[u8; KEY], value: u32) -> io::Result<()> {
        const MAP_UPDATE_ELEM: c_int = 2;
        let attributes = [self.attribute(), key.as_ptr() as u64, &raw const value as u64];
        // SAFETY: key and value have the sizes of this map.
        checked(unsafe { bpf(MAP_UPDATE_ELEM, &attributes) }).map(drop)
    }

    /// Removes an entry, if it exists.
    pub fn remove(&self, key: &[u8; KEY]) {
        const MAP_DELETE_ELEM: c_int = 3;
        // SAFETY: the key has the size of this map.
        unsafe { bpf(MAP_DELETE_ELEM, &[self.attribute(), key.as_ptr() as u64]) };
    }

    /// The key that follows `key` in the map, or the first key for `None`.
    pub fn key_after(&self, key: Option<&[u8; KEY]>) -> Option<[u8; KEY]> {
        const MAP_GET_NEXT_KEY: c_int = 4;
        let key = key.map_or(null(), |key| key.as_ptr());
        let mut next = [0; KEY];
        let attributes = [self.attribute(), key as u64, next.as_mut_ptr() as u64];
        // SAFETY: both keys have the size of this map.
        checked(unsafe { bpf(MAP_GET_NEXT_KEY, &attributes) }).ok()?;
        Some(next)
    }

    /// The map's descriptor, as the first attribute of a command.
    fn attribute(&self) -> u64 {
        pair(self.0.as_raw_fd() as u32, 0)
    }
}

impl<const KEY: usize> AsRawFd for Map<KEY> {
    fn as_raw_fd(&self) -> RawFd {
        self.0.as_raw_fd()
    }
}

/// Loads an XDP program, which `ip link` shows as "trunkline".
pub fn load_program(instructions: &[[u8; 8]]) -> io::Result<OwnedFd> {
    const PROG_LOAD: c_int = 5;
    const PROG_TYPE_XDP: u32 = 6;
    // The name has 16 bytes, padded with zeros, so it takes two words.
    let [name, rest_of_name] = [*b"trunklin", *b"e\0\0\0\0\0\0\0"].map(u64::from_ne_bytes);
    let code = instructions.as_ptr() as u64;
    let license = c"Apache-2.0".as_ptr() as u64;
    let program = pair(PROG_TYPE_XDP, instructions.len() as u32);
    // SAFETY: the number of instructions is given, and the license ends with a zero.
    unsafe {
        opened(bpf(
            PROG_LOAD,
            &[program, code, license, 0, 0, 0, name, rest_of_name],
        ))
    }
}

/// Attaches the program to the interface, until the returned descriptor and all its copies are closed.
pub fn link(program: &OwnedFd, interface: u32, flags: u32) -> io::Result<OwnedFd> {
    const LINK_CREATE: c_int = 28;
    const ATTACH_XDP: u32 = 37;
    let attributes = [
        pair(program.as_raw_fd() as u32, interface),
        pair(ATTACH_XDP, flags),
    ];
    // SAFETY: no addresses.
    unsafe { opened(bpf(LINK_CREATE, &attributes)) }
}

/// Opens a file in memory.
pub fn memory_file() -> io::Result<File> {
    // SAFETY: the name ends with a zero. The C library of the oldest supported systems has no function for this.
    unsafe {
        opened(libc::syscall(
            libc::SYS_memfd_create,
            c"xdp".as_ptr(),
            libc::MFD_CLOEXEC,
        ))
        .map(File::from)
    }
}

/// Runs `F_SETLK` or `F_GETLK` for the lock on one byte of the file. Returns the type of lock that the kernel
/// reports.
pub fn lock(file: &File, command: c_int, kind: c_int, byte: u8) -> io::Result<c_int> {
    assert!(matches!(command, libc::F_SETLK | libc::F_GETLK));
    // SAFETY: `flock` consists of plain numbers, for which zero is valid. Both commands expect a pointer to one.
    unsafe {
        let mut lock: libc::flock = zeroed();
        lock.l_type = kind as _;
        lock.l_start = byte.into();
        lock.l_len = 1;
        checked(libc::fcntl(file.as_raw_fd(), command, &raw mut lock))?;
        Ok(lock.l_type.into())
    }
}

/// An AF_XDP socket.
pub struct Socket(pub OwnedFd);

impl Socket {
    /// Opens a socket that is not bound yet.
    pub fn open() -> io::Result<Self> {
        // SAFETY: no pointers.
        unsafe { opened(libc::socket(libc::AF_XDP, libc::SOCK_RAW | libc::SOCK_CLOEXEC, 0)).map(Self) }
    }

    /// Sets the number of entries of a ring.
    pub fn set_ring_size(&self, ring: c_int, entries: u32) -> io::Result<()> {
        self.set(ring, &entries)
    }

    /// Lets the kernel receive into this memory and send from it. The kernel keeps the pages as long as the
    /// socket exists.
    pub fn register(&self, memory: &Mapping, frame_size: u32) -> io::Result<()> {
        let region = [memory.start as u64, memory.length as u64, pair(frame_size, 0), 0];
        self.set(libc::XDP_UMEM_REG, &region)
    }

    fn set<T>(&self, option: c_int, value: &T) -> io::Result<()> {
        let value = (&raw const *value).cast();
        let length = size_of::<T>() as libc::socklen_t;
        // SAFETY: `value` is `length` bytes long.
        checked(unsafe { libc::setsockopt(self.0.as_raw_fd(), libc::SOL_XDP, option, value, length) })
            .map(drop)
    }

    /// Reads an option that consists of numbers.
    pub fn get<T: Copy + From<u32> + Into<u64>, const N: usize>(&self, option: c_int) -> io::Result<[T; N]> {
        let mut value = [T::from(0); N];
        let start = value.as_mut_ptr().cast();
        let mut length = size_of_val(&value) as libc::socklen_t;
        // SAFETY: `value` is `length` bytes long, and any bytes are valid numbers.
        checked(unsafe { libc::getsockopt(self.0.as_raw_fd(), libc::SOL_XDP, option, start, &mut length) })?;
        Ok(value)
    }

    /// Binds the socket to a queue of an interface.
    pub fn bind(&self, interface: u32, queue: u32, flags: u16) -> io::Result<()> {
        let address = libc::sockaddr_xdp {
            sxdp_family: libc::AF_XDP as u16,
            sxdp_flags: flags,
            sxdp_ifindex: interface,
            sxdp_queue_id: queue,
            sxdp_shared_umem_fd: 0,
        };
        let length = size_of_val(&address) as libc::socklen_t;
        // SAFETY: `address` is `length` bytes long.
        checked(unsafe { libc::bind(self.0.as_raw_fd(), (&raw const address).cast(), length) }).map(drop)
    }

    /// Asks the kernel to send frames. Returns true if it stopped early, so that another call may send more.
    pub fn wake_to_send(&self) -> bool {
        // SAFETY: no buffer.
        let result =
            checked(unsafe { libc::send(self.0.as_raw_fd(), null(), 0, libc::MSG_DONTWAIT) } as c_int);
        result.is_err_and(|error| matches!(error.raw_os_error(), Some(libc::EAGAIN | libc::EBUSY)))
    }

    /// Tells the driver that there are free frames again, into which it can receive.
    pub fn wake_to_receive(&self) {
        // SAFETY: no buffer.
        unsafe { libc::recv(self.0.as_raw_fd(), null_mut(), 0, libc::MSG_DONTWAIT) };
    }

    /// Waits up to `milliseconds` (-1: no limit) until the socket or `other` is readable. Returns false if the socket has
    /// an error.
    pub fn wait(&self, other: Option<RawFd>, milliseconds: c_int) -> bool {
        let mut poll_entries = [self.0.as_raw_fd(), other.unwrap_or(-1)].map(|fd| libc::pollfd {
            fd,
            events: libc::POLLIN,
            revents: 0,
        });
        // SAFETY: `poll_entries` has two elements.
        unsafe { libc::poll(poll_entries.as_mut_ptr(), 2, milliseconds) };
        let has_error = poll_entries[0].revents & !libc::POLLIN != 0;
        !has_error
    }
}

/// Memory that is shared with the kernel, and perhaps with another process. The rings say who may use which part.
pub struct Mapping {
    start: *mut u8,
    length: usize,
}

// SAFETY: the mapping belongs to no thread.
unsafe impl Send for Mapping {}

impl Mapping {
    /// Maps a part of a file, or a ring of a socket.
    pub fn of(file: &impl AsRawFd, offset: u64, length: usize) -> io::Result<Self> {
        let access = libc::PROT_READ | libc::PROT_WRITE;
        let flags = libc::MAP_SHARED | libc::MAP_POPULATE;
        // SAFETY: the kernel chooses an address that is not in use.
        match unsafe { libc::mmap64(null_mut(), length, access, flags, file.as_raw_fd(), offset as _) } {
            libc::MAP_FAILED => Err(io::Error::last_os_error()),
            start => Ok(Self {
                start: start.cast(),
                length,
            }),
        }
    }

    /// The number at the offset `at`, which the kernel and this process may use at the same time.
    #[inline(always)]
    pub fn shared(&self, at: usize) -> &AtomicU32 {
        assert!(at.is_multiple_of(4) && at < self.length && 4 <= self.length - at);
        // SAFETY: it is aligned and within the mapping, which lives as long as the reference.
        unsafe { AtomicU32::from_ptr(self.start.add(at).cast()) }
    }

    /// The `length` bytes at the offset `at`. Use only parts that the kernel has handed over through a ring: it does
    /// not touch those until it gets them back.
    #[inline(always)]
    pub fn part(&mut self, at: usize, length: usize) -> &mut [u8] {
        assert!(at < self.length && length <= self.length - at);
        // SAFETY: it is within the mapping, which is borrowed as long as the reference lives.
        unsafe { slice::from_raw_parts_mut(self.start.add(at), length) }
    }
}

impl Drop for Mapping {
    fn drop(&mut self) {
        // SAFETY: no reference into the mapping outlives it.
        unsafe { libc::munmap(self.start.cast(), self.length) };
    }
}
