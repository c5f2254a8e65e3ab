//! The engine as a Python class. Nothing else uses PyO3.

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::os::fd::{IntoRawFd, RawFd};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use pyo3::exceptions::{PyKeyError, PyOSError, PyValueError};
use pyo3::prelude::*;
use pyo3::types::PyBytes;
use trunkline_xdp::Destination;

use crate::client::{Client, Transport};
use crate::dnstap::{self, Dnstap};
use crate::error::Unreadable;
use crate::network::Prefix;
use crate::new_counts::NameCounts;
use crate::publish::Published;
use crate::query_log::LogEntry;
use crate::requests::DatagramRequest;
use crate::respond::respond;
use crate::serve::Service;
use crate::serve::bind::{CannotBind, Descriptors};
use crate::serve::interface::{Interface, InterfaceDescriptors};
use crate::serve::proxy::{DropCause, Proxies};
use crate::worker::Worker;

pyo3::import_exception!(trunkline.errors, AddressInUse);
pyo3::import_exception!(trunkline.errors, SnapshotUnreadable);

impl From<Unreadable> for PyErr {
    fn from(error: Unreadable) -> Self {
        SnapshotUnreadable::new_err(format!("the snapshot cannot be read: {error}"))
    }
}

impl From<CannotBind> for PyErr {
    fn from(failure: CannotBind) -> Self {
        match failure.error.kind() {
            std::io::ErrorKind::AddrInUse => AddressInUse::new_err(failure.to_string()),
            _ => PyOSError::new_err((failure.error.raw_os_error().unwrap_or(0), failure.to_string())),
        }
    }
}

/// The fields of the Python class `Sample`, in order.
type EntryTuple = (
    f64,
    String,
    Option<String>,
    &'static str,
    Option<(Vec<u8>, u16)>,
    u8,
    bool,
    Option<String>,
    u16,
    usize,
);

fn entry_tuple(entry: LogEntry) -> EntryTuple {
    let subnet = entry
        .subnet
        .map(|(address, prefix)| format!("{address}/{prefix}"));
    (
        entry.at,
        entry.client.address.to_canonical().to_string(),
        subnet,
        entry.client.transport.name(),
        entry.question.map(|(name, kind)| (name.into_vec(), kind)),
        entry.code,
        entry.steered,
        entry.line.map(String::from),
        entry.answers,
        entry.size,
    )
}

/// The fields of the Python class `NewCounts`, in order.
type CountsTuple = (Vec<u8>, u16, Vec<String>, Vec<u64>, Vec<(Vec<u8>, u64)>);

fn counts_tuple(counts: NameCounts) -> CountsTuple {
    let lines = counts.plan.lines.iter().map(ToString::to_string).collect();
    let answers = counts
        .answers
        .into_iter()
        .map(|(data, count)| (data.into_vec(), count));
    (
        counts.name.into_vec(),
        counts.kind,
        lines,
        counts.queries,
        answers.collect(),
    )
}

/// The fields of the Python class `Sockets`, in order.
type SocketsTuple = (String, u16, Vec<RawFd>, RawFd);

/// The fields of the Python class `XdpSockets`, in order.
type XdpTuple = (String, u32, u32, bool, [RawFd; 3], Vec<[RawFd; 2]>);

/// A message over UDP that Python answers.
#[pyclass(frozen, module = "trunkline._engine")]
struct Request(DatagramRequest);

#[pymethods]
impl Request {
    #[getter]
    fn message(&self) -> &[u8] {
        &self.0.message
    }

    #[getter]
    fn answer(&self) -> &[u8] {
        &self.0.answer
    }

    #[getter]
    fn client(&self) -> String {
        self.0.client.address.to_canonical().to_string()
    }

    #[getter]
    fn port(&self) -> u16 {
        self.0.client.port
    }

    fn respond(&self, response: &[u8]) -> PyResult<()> {
        Ok(self.0.return_path.send(response)?)
    }
}

/// Snapshots, serving threads and counters.
#[pyclass(frozen, module = "trunkline._engine")]
#[derive(Default)]
struct Engine {
    published: Arc<Published>,
    service: Mutex<Service>,
    /// The worker for queries that Python passes to `answer`.
    python_worker: Mutex<Worker>,
    /// If dnstap is on: its state, and the worker that logs the responses that Python sends.
    dnstap: OnceLock<(Arc<Dnstap>, Mutex<Worker>)>,
}

#[pymethods]
impl Engine {
    #[new]
    fn new() -> Self {
        Self::default()
    }

    fn publish(&self, py: Python<'_>, change: &[u8], whole: bool) -> PyResult<()> {
        Ok(py.detach(|| self.published.publish(change, whole))?)
    }

    fn answer<'py>(
        &self,
        py: Python<'py>,
        message: &[u8],
        client: &str,
        tcp: bool,
    ) -> PyResult<Option<Bound<'py, PyBytes>>> {
        let client = client_of(client, 0, tcp)?;
        let mut out = Vec::new();
        let mut worker = self.python_worker.lock().unwrap_or_else(PoisonError::into_inner);
        worker.begin_batch();
        let outcome = respond(&self.published.current(), message, client, &mut worker, &mut out);
        Ok(outcome.map(|_| PyBytes::new(py, &out)))
    }

    fn bind(
        &self,
        py: Python<'_>,
        listen: Vec<(String, u16)>,
        threads: usize,
        proxied: bool,
    ) -> PyResult<Vec<(String, u16)>> {
        let mut addresses = Vec::new();
        for (host, port) in listen {
            addresses.push(SocketAddr::new(address(&host)?, port));
        }
        let bound = py.detach(|| self.service().bind(&addresses, threads, proxied))?;
        Ok(bound
            .into_iter()
            .map(|address| (address.ip().to_string(), address.port()))
            .collect())
    }

    fn adopt(&self, given: Vec<SocketsTuple>, proxied: bool) -> PyResult<()> {
        let mut descriptors = Vec::new();
        for (host, port, udp, tcp) in given {
            let address = SocketAddr::new(address(&host)?, port);
            descriptors.push(Descriptors { address, udp, tcp });
        }
        Ok(self.service().adopt(&descriptors, proxied)?)
    }

    fn sockets(&self, proxied: bool) -> Vec<SocketsTuple> {
        let descriptors = self.service().descriptors(proxied).into_iter();
        descriptors
            .map(|Descriptors { address, udp, tcp }| (address.ip().to_string(), address.port(), udp, tcp))
            .collect()
    }

    fn trust_proxies(&self, networks: Vec<(String, u8)>) -> PyResult<()> {
        let mut prefixes = Vec::new();
        for (host, length) in networks {
            let prefix = Prefix::new(address(&host)?, length);
            prefixes.push(
                prefix.ok_or_else(|| PyValueError::new_err(format!("{host}/{length} is not a network")))?,
            );
        }
        self.service().proxies = Arc::new(Proxies::new(prefixes.into()));
        Ok(())
    }

    /// For each cause of drops at proxy addresses: its name, the number of drops, and the address of a recent sender.
    fn proxy_drops(&self) -> Vec<(&'static str, u64, Option<String>)> {
        let proxies = Arc::clone(&self.service().proxies);
        let mut tuples = Vec::new();
        for (cause, name) in DropCause::NAMES {
            let (count, sender) = proxies.drops(cause);
            tuples.push((name, count, sender.map(|sender| sender.to_string())));
        }
        tuples
    }

    /// `target` is a path, or for the kind `tcp` an IP address with a port.
    fn enable_dnstap(&self, kind: &str, target: PathBuf, identity: &str) -> PyResult<()> {
        let destination = match kind {
            "unix" => dnstap::Destination::Unix(target),
            "file" => dnstap::Destination::File(target),
            _ => dnstap::Destination::Tcp(target.to_string_lossy().parse()?),
        };
        let dnstap = Dnstap::new(destination, identity);
        let mut worker = Worker::default();
        worker.tap = Some(dnstap.tap());
        if self
            .dnstap
            .set((Arc::clone(&dnstap), Mutex::new(worker)))
            .is_err()
        {
            return Err(PyValueError::new_err("dnstap is on already"));
        }
        self.service().dnstap = Some(dnstap);
        Ok(())
    }

    /// The numbers of written, lost and waiting messages, and the number of the current error.
    fn dnstap_status(&self) -> Option<(u64, u64, u64, i32)> {
        let (dnstap, _) = self.dnstap.get()?;
        let status = dnstap.status();
        Some((status.written, status.lost, status.waiting, status.error))
    }

    fn log_response(
        &self,
        message: &[u8],
        response: &[u8],
        client: &str,
        port: u16,
        tcp: bool,
    ) -> PyResult<()> {
        let Some((_, worker)) = self.dnstap.get() else {
            return Ok(());
        };
        let client = client_of(client, port, tcp)?;
        let mut worker = worker.lock().unwrap_or_else(PoisonError::into_inner);
        worker.begin_batch();
        // The message is answered again only so that the tap learns the client's line. This worker's counters
        // are not used for anything.
        respond(
            &self.published.current(),
            message,
            client,
            &mut worker,
            &mut Vec::new(),
        );
        if let Some(tap) = &mut worker.tap {
            tap.end_query(client, response);
        }
        Ok(())
    }

    /// Starts AF_XDP on an interface. If the driver refused native mode, returns its error message.
    fn attach_xdp(
        &self,
        py: Python<'_>,
        name: String,
        index: u32,
        queues: u32,
        native: bool,
        zero_copy: bool,
    ) -> PyResult<Option<String>> {
        let interface = py.detach(|| Interface::attach(name, index, queues, native, zero_copy))?;
        let native_error = interface.native_error().map(ToString::to_string);
        self.service().interfaces.push(interface);
        Ok(native_error)
    }

    fn adopt_xdp(&self, given: XdpTuple) -> PyResult<()> {
        let (name, index, layout, is_native, filter, queues) = given;
        let interface = Interface::adopt(InterfaceDescriptors {
            name,
            index,
            layout,
            is_native,
            filter,
            queues,
        })?;
        self.service().interfaces.push(interface);
        Ok(())
    }

    fn xdp_sockets(&self) -> Vec<XdpTuple> {
        let mut tuples = Vec::new();
        for interface in &self.service().interfaces {
            let InterfaceDescriptors {
                name,
                index,
                layout,
                is_native,
                filter,
                queues,
            } = interface.descriptors();
            tuples.push((name, index, layout, is_native, filter, queues));
        }
        tuples
    }

    fn select_xdp(
        &self,
        name: &str,
        destinations: Vec<([u8; 6], u16, String, u16)>,
        mtu: usize,
    ) -> PyResult<()> {
        let destinations = destinations.into_iter().map(|(hardware, vlan, host, port)| {
            let address = SocketAddr::new(address(&host)?, port);
            Ok(Destination {
                hardware,
                vlan,
                address,
            })
        });
        let destinations: Vec<_> = destinations.collect::<PyResult<_>>()?;
        match self
            .service()
            .interfaces
            .iter_mut()
            .find(|interface| interface.name == name)
        {
            Some(interface) => Ok(interface.select(&destinations, mtu)?),
            None => Err(PyKeyError::new_err(name.to_owned())),
        }
    }

    /// The fields of the Python class `XdpState`, in order.
    #[allow(clippy::type_complexity)]
    fn xdp_states(&self) -> Vec<(String, bool, bool, usize, u64, u64, u64)> {
        let mut tuples = Vec::new();
        for interface in &self.service().interfaces {
            let state = interface.state();
            tuples.push((
                interface.name.clone(),
                state.is_native,
                state.is_zero_copy,
                state.queues,
                state.queries,
                state.damaged,
                state.overflowed,
            ));
        }
        tuples
    }

    fn start(&self, py: Python<'_>) -> PyResult<()> {
        Ok(py.detach(|| self.service().start(&self.published, &self.published.counters))?)
    }

    fn stop(&self, py: Python<'_>) {
        py.detach(|| self.service().stop());
    }

    /// Returns the counters by their Python names, the UDP responses by response code, and the TCP responses by code.
    #[allow(clippy::type_complexity)]
    fn counters(&self) -> (HashMap<&'static str, u64>, Vec<u64>, Vec<u64>) {
        let sums = self.published.counters.read();
        let [silence_udp, silence_tcp] = sums.dropped;
        let [udp, tcp] = sums.codes.map(|codes| codes.to_vec());
        let counters_by_name = [
            ("silence_udp", silence_udp),
            ("silence_tcp", silence_tcp),
            ("truncated", sums.truncated),
            ("steered", sums.steered),
            ("failed", sums.failed),
            ("limited_dropped", sums.limited_dropped),
            ("limited_slipped", sums.limited_slipped),
            ("shed", sums.shed),
            ("socket_shed", sums.socket_shed),
            ("socket_overflowed", sums.socket_overflowed),
            ("connections_open", sums.open),
            ("connections_taken", sums.connections),
            ("connections_displaced", sums.displaced),
            ("connections_overdue", sums.overdue),
            ("samples_lost", self.published.query_log.lost()),
            ("requests_lost", self.published.requests.lost()),
        ];
        (counters_by_name.into(), udp, tcp)
    }

    /// Takes the log entries that were added since the last call.
    fn take_samples(&self) -> Vec<EntryTuple> {
        let entries = self.published.query_log.take();
        entries.into_iter().map(entry_tuple).collect()
    }

    /// A file descriptor that is readable as long as there are requests for `take_requests`.
    fn requests_descriptor(&self) -> PyResult<RawFd> {
        Ok(self.published.requests.descriptor()?)
    }

    /// Takes all waiting requests, in one list for UDP and one for TCP. A TCP request is a tuple with the
    /// fields of the Python class `ConnectionRequest`.
    #[allow(clippy::type_complexity)]
    fn take_requests(&self) -> (Vec<Request>, Vec<(RawFd, String, u16, &'static str, Vec<u8>)>) {
        let (datagrams, connections) = self.published.requests.take();
        let connections = connections.into_iter().map(|request| {
            let client = request.client.address.to_canonical().to_string();
            let transport = request.client.transport.name();
            (
                request.stream.into_raw_fd(),
                client,
                request.client.port,
                transport,
                request.received.into_vec(),
            )
        });
        (
            datagrams.into_iter().map(Request).collect(),
            connections.collect(),
        )
    }

    /// The number of queries for steered names by line.
    fn queries_by_line(&self, py: Python<'_>) -> HashMap<String, u64> {
        let sums = py.detach(|| self.published.by_line());
        sums.into_iter()
            .map(|(line, count)| (line.into(), count))
            .collect()
    }

    /// What was counted since the last call for the most queried steered names, and the queries for all other names.
    fn take_counts(&self, py: Python<'_>, most: usize) -> (Vec<CountsTuple>, u64) {
        py.detach(|| {
            let counts = self.published.take_new_counts(most);
            (
                counts.names.into_iter().map(counts_tuple).collect(),
                counts.left_out,
            )
        })
    }

    /// The most queried steered names, each with its type and number of queries, and the sum for all other
    /// names.
    #[allow(clippy::type_complexity)]
    fn top_names(&self, py: Python<'_>, most: usize) -> (Vec<(Vec<u8>, u16, u64)>, u64) {
        py.detach(|| self.published.top_names(most))
    }
}

impl Engine {
    fn service(&self) -> std::sync::MutexGuard<'_, Service> {
        self.service.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn client_of(host: &str, port: u16, tcp: bool) -> PyResult<Client> {
    Ok(Client {
        address: address(host)?.to_canonical(),
        port,
        transport: if tcp { Transport::Tcp } else { Transport::Udp },
    })
}

fn address(text: &str) -> PyResult<IpAddr> {
    text.parse()
        .map_err(|_| PyValueError::new_err(format!("{text:?} is not an IP address")))
}

#[pymodule]
fn _engine(module: &Bound<'_, PyModule>) -> PyResult<()> {
    module.add_class::<Request>()?;
    module.add_class::<Engine>()
}
