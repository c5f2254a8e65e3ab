//! The instructions of the filter (RFC 9669).
//!
//! The filter takes a frame if all of this is true, and leaves all other frames to the kernel:
//!
//! - It is UDP over IPv4 without options or IPv6 without extension headers, not a fragment, with at most one VLAN tag.
//! - Its hardware address, VLAN, IP address and port match one of the destinations.
//! - A response can be sent to its source address, and the kernel would accept that address from a network.
//! - It has a DNS header with the opcode QUERY. So NOTIFY and UPDATE remain subject to the firewall.
//! - It fits into a frame of a queue, and some process reads the queue at which it arrived.

use std::os::fd::RawFd;

use crate::envelope::{ETHERNET, IPV4, IPV4_HEADER, IPV6, IPV6_HEADER, TAG, UDP, UDP_HEADER, VLAN};
use crate::queue::MAX_FRAME_LENGTH;

/// The offsets of the fields in a key of the map of destinations. The hardware address is at offset 0.
pub mod key {
    /// The VLAN's number; 0 without a tag.
    pub const VLAN: usize = 6;
    /// The IP address, in 16 bytes. An IPv4 address is followed by zeros.
    pub const ADDRESS: usize = 8;
    /// The UDP port.
    pub const PORT: usize = 24;
    /// The IP version: 4 or 6.
    pub const VERSION: usize = 26;
    /// The length of a key in bytes.
    pub const LENGTH: usize = 28;
}

const DNS_HEADER: usize = 12;
const XDP_PASS: i32 = 2;
// The numbers of the kernel's helper functions.
const MAP_LOOKUP_ELEM: i32 = 1;
const REDIRECT_MAP: i32 = 51;
/// The key's offset from the end of the stack.
const KEY_AT: i16 = -32;

// The registers of BPF. Registers 1 to 3 hold the arguments of calls, and appear below as plain numbers.
const RESULT: u8 = 0;
const VALUE: u8 = 4;
const CONTEXT: u8 = 6;
const FRAME: u8 = 7;
const FRAME_END: u8 = 8;
const STACK: u8 = 10;

// Operations. Their operand is a constant, or a register if the bit `REGISTER` is set.
const REGISTER: u8 = 0x08;
const ADD: u8 = 0x07;
const AND: u8 = 0x57;
const MOVE: u8 = 0xB7;
const ALWAYS: u8 = 0x05;
const EQUAL: u8 = 0x15;
const ABOVE: u8 = 0x25;
const AT_LEAST: u8 = 0x35;
const ANY_BIT: u8 = 0x45;
const UNEQUAL: u8 = 0x55;
const AT_MOST: u8 = 0xB5;
const CALL: u8 = 0x85;
const EXIT: u8 = 0x95;
const LOAD: u8 = 0x61;
const STORE_CONSTANT: u8 = 0x62;
const STORE: u8 = 0x63;
const LOAD_WIDE: u8 = 0x18;

/// The sizes of loads and stores.
#[derive(Clone, Copy)]
enum Size {
    Byte = 0x10,
    Two = 0x08,
    Four = 0x00,
    Eight = 0x18,
}

/// The instructions of the filter. The arguments are the descriptors of its two maps.
pub fn instructions(destinations: RawFd, sockets: RawFd) -> Vec<[u8; 8]> {
    let mut code = Code::default();
    // Register 1 is the context, an `xdp_md`: the frame's start at offset 0, its end at 4, and its queue at
    // 16.
    code.add(MOVE | REGISTER, CONTEXT, 1, 0, 0);
    code.add(LOAD, FRAME, CONTEXT, 0, 0);
    code.add(LOAD, FRAME_END, CONTEXT, 4, 0);
    // Frames that are too long, or too short for Ethernet with a tag, are left to the kernel.
    code.pass_by_length(AT_MOST, MAX_FRAME_LENGTH + 1);
    code.pass_by_length(ABOVE, ETHERNET + TAG);
    // The key is built on the stack: zeros first, then the six bytes of the destination's hardware address.
    for at in (KEY_AT..0).step_by(8) {
        code.add(STORE_CONSTANT | Size::Eight as u8, STACK, 0, at, 0);
    }
    // `copy` takes a size, an offset in the frame and an offset in the key.
    code.copy(Size::Four, 0, 0);
    code.copy(Size::Two, 4, 4);
    // The kernel gets frames whose source is a multicast hardware address.
    code.load(Size::Byte, 6);
    code.pass_if(ANY_BIT, 1);

    // The packet is checked at one of two offsets: without a VLAN tag, or after it. The tag's lower 12 bits
    // are the VLAN.
    code.load(Size::Two, ETHERNET - 2);
    let jump_if_tagged = code.jump(EQUAL, network_order(VLAN));
    let mut jumps_to_lookup = code.packet(ETHERNET).to_vec();
    code.land(jump_if_tagged);
    code.load(Size::Two, ETHERNET);
    code.add(AND, VALUE, 0, 0, network_order(0x0FFF));
    code.store(Size::Two, key::VLAN);
    code.load(Size::Two, ETHERNET + TAG - 2);
    jumps_to_lookup.extend(code.packet(ETHERNET + TAG));

    // The key is complete. The kernel gets the frame if the key is not among the destinations.
    for jump in jumps_to_lookup {
        code.land(jump);
    }
    code.first_argument(destinations);
    code.add(MOVE | REGISTER, 2, STACK, 0, 0);
    code.add(ADD, 2, 0, 0, KEY_AT.into());
    code.add(CALL, 0, 0, 0, MAP_LOOKUP_ELEM);
    let jump_if_not_found = code.add(EQUAL, RESULT, 0, 0, 0);
    code.passes.push(jump_if_not_found);
    // Redirects the frame to the socket of its queue. The third argument is the result if there is no such
    // socket.
    code.first_argument(sockets);
    code.add(LOAD, 2, CONTEXT, 16, 0);
    code.add(MOVE, 3, 0, 0, XDP_PASS);
    code.add(CALL, 0, 0, 0, REDIRECT_MAP);
    code.add(EXIT, 0, 0, 0, 0);

    // All jumps that leave the frame to the kernel end here.
    for jump in std::mem::take(&mut code.passes) {
        code.land(jump);
    }
    code.add(MOVE, RESULT, 0, 0, XDP_PASS);
    code.add(EXIT, 0, 0, 0, 0);
    code.instructions
}

/// What the program loads from two bytes that have this value on the wire.
fn network_order(value: u16) -> i32 {
    value.to_be().into()
}

#[derive(Default)]
struct Code {
    instructions: Vec<[u8; 8]>,
    /// The jumps that leave the frame to the kernel.
    passes: Vec<usize>,
}

impl Code {
    /// Adds the checks for an IPv4 or IPv6 packet at the offset `at`. `VALUE` must hold the Ethernet type. Returns the
    /// two jumps to the lookup of the destination, one for each IP version.
    fn packet(&mut self, at: usize) -> [usize; 2] {
        let jump_if_ipv6 = self.jump(EQUAL, network_order(IPV6));
        self.pass_if(UNEQUAL, network_order(IPV4));
        let jump_after_ipv4 = self.ipv4(at);
        self.land(jump_if_ipv6);
        [jump_after_ipv4, self.ipv6(at)]
    }

    /// Adds the checks for an IPv4 packet, and copies its destination into the key. Returns the jump to the lookup.
    fn ipv4(&mut self, at: usize) -> usize {
        self.pass_by_length(ABOVE, at + IPV4_HEADER + UDP_HEADER + DNS_HEADER);
        // Required: version 4 with a header of five words (0x45), no "more fragments" flag or fragment
        // offset, and UDP.
        self.load(Size::Byte, at);
        self.pass_if(UNEQUAL, 0x45);
        self.load(Size::Two, at + 6);
        self.pass_if(ANY_BIT, network_order(0x3FFF));
        self.load(Size::Byte, at + 9);
        self.pass_if(UNEQUAL, UDP.into());
        // The kernel gets packets whose source is unspecified, loopback, multicast or broadcast.
        self.load(Size::Byte, at + 12);
        self.pass_if(EQUAL, 0);
        self.pass_if(EQUAL, 127);
        self.pass_if(AT_LEAST, 224);
        self.copy(Size::Four, at + 16, key::ADDRESS);
        self.datagram(at + IPV4_HEADER, 4)
    }

    /// Adds the checks for an IPv6 packet, and copies its destination into the key. Returns the jump to the lookup.
    fn ipv6(&mut self, at: usize) -> usize {
        self.pass_by_length(ABOVE, at + IPV6_HEADER + UDP_HEADER + DNS_HEADER);
        // The next header must be UDP.
        self.load(Size::Byte, at + 6);
        self.pass_if(UNEQUAL, UDP.into());
        // The kernel gets packets whose source is unspecified, loopback, an IPv4 address, link-local or
        // multicast.
        self.load(Size::Byte, at + 8);
        self.pass_if(EQUAL, 0);
        self.pass_if(AT_LEAST, 0xFE);
        for word in (0..16).step_by(4) {
            self.copy(Size::Four, at + 24 + word, key::ADDRESS + word);
        }
        self.datagram(at + IPV6_HEADER, 6)
    }

    /// Adds the checks for the UDP and DNS headers, and completes the key with port and IP version. Returns the jump to
    /// the lookup.
    fn datagram(&mut self, at: usize, version: i32) -> usize {
        // The source port must not be 0, and the four bits of the opcode (0x78) must be 0, which is QUERY.
        self.load(Size::Two, at);
        self.pass_if(EQUAL, 0);
        self.load(Size::Byte, at + UDP_HEADER + 2);
        self.pass_if(ANY_BIT, 0x78);
        self.copy(Size::Two, at + 2, key::PORT);
        self.add(MOVE, VALUE, 0, 0, version);
        self.store(Size::Byte, key::VERSION);
        self.add(ALWAYS, 0, 0, 0, 0)
    }

    /// Appends an instruction, and returns its index. `to` and `from` are registers. Fields that the operation does not
    /// use are 0.
    fn add(&mut self, operation: u8, to: u8, from: u8, offset: i16, constant: i32) -> usize {
        let registers = if cfg!(target_endian = "little") {
            from << 4 | to
        } else {
            to << 4 | from
        };
        let mut instruction = [operation, registers, 0, 0, 0, 0, 0, 0];
        instruction[2..4].copy_from_slice(&offset.to_ne_bytes());
        instruction[4..].copy_from_slice(&constant.to_ne_bytes());
        self.instructions.push(instruction);
        self.instructions.len() - 1
    }

    /// Loads from the frame into `VALUE`.
    fn load(&mut self, size: Size, at: usize) {
        self.add(LOAD | size as u8, VALUE, FRAME, at as i16, 0);
    }

    /// Stores `VALUE` in the key.
    fn store(&mut self, size: Size, at: usize) {
        self.add(STORE | size as u8, STACK, VALUE, KEY_AT + at as i16, 0);
    }

    fn copy(&mut self, size: Size, in_frame: usize, in_key: usize) {
        self.load(size, in_frame);
        self.store(size, in_key);
    }

    /// Compares `VALUE` with the constant, and jumps if the condition is met. Returns the jump, for `land`.
    fn jump(&mut self, condition: u8, constant: i32) -> usize {
        self.add(condition, VALUE, 0, 0, constant)
    }

    /// Makes the next instruction the target of this jump.
    fn land(&mut self, jump: usize) {
        let distance = (self.instructions.len() - jump - 1) as i16;
        self.instructions[jump][2..4].copy_from_slice(&distance.to_ne_bytes());
    }

    /// Leaves the frame to the kernel if `VALUE`, compared with the constant, meets the condition.
    fn pass_if(&mut self, condition: u8, constant: i32) {
        let jump = self.jump(condition, constant);
        self.passes.push(jump);
    }

    /// Leaves the frame to the kernel if `length`, compared with the frame's length, meets the condition.
    /// For example, `ABOVE` leaves frames that are shorter than `length`.
    fn pass_by_length(&mut self, condition: u8, length: usize) {
        self.add(MOVE | REGISTER, VALUE, FRAME, 0, 0);
        self.add(ADD, VALUE, 0, 0, length as i32);
        let jump = self.add(condition | REGISTER, VALUE, FRAME_END, 0, 0);
        self.passes.push(jump);
    }

    /// Loads a map into register 1. A wide load takes two instructions, the second of which is empty here.
    fn first_argument(&mut self, map: RawFd) {
        const MAP_DESCRIPTOR: u8 = 1;
        self.add(LOAD_WIDE, 1, MAP_DESCRIPTOR, 0, map);
        self.add(0, 0, 0, 0, 0);
    }
}
