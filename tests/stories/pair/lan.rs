//! A site's own network: a switch, two nodes, one machine with all devices and one with the
//! node of another site, each in a network namespace, joined by cables (veth). The switch has
//! an address and answers pings. It refuses to help anybody find anybody: devices learn where
//! an address is as the kernel's defaults have it.

use anyhow::{Context, Result};
use weir_tests::netns::{self, Namespace};

/// Where the site is served from; it moves between the nodes.
pub(super) const SHARED: &str = "10.77.0.10";
/// Where a guardian serves it from: that address moves nowhere.
pub(super) const APART: &str = "10.77.0.13";
/// The switch's own.
pub(super) const WITNESS: &str = "10.77.0.1";
/// What every address here belongs to.
pub(super) const MASK: &str = "/24";
/// What each machine calls its end of the cable.
pub(super) const INTERFACE: &str = "eth0";
pub(super) const NODES: [&str; 2] = ["r3a", "r3b"];
/// Another site's node.
pub(super) const OTHER: &str = "rc1";
const DEVICES: &str = "phones";
/// Who is there, and where.
const MACHINES: [(&str, &str); 4] = [
    (NODES[0], "10.77.0.11"),
    (NODES[1], "10.77.0.12"),
    (OTHER, "10.77.0.21"),
    (DEVICES, "10.77.0.100"),
];

/// A site's network, made of namespaces around a switch. It vanishes with whatever runs in it.
pub(super) struct Lan {
    switch: Namespace,
    machines: Vec<(&'static str, Namespace)>,
}

/// The switch's end of a cable.
fn port(machine: &str) -> String {
    format!("to-{machine}")
}

/// Its own address, which no other machine ever has.
pub(super) fn address(machine: &str) -> Result<&'static str> {
    let known = MACHINES.iter().find(|(name, _)| *name == machine);
    Ok(known.with_context(|| format!("no machine {machine}"))?.1)
}

impl Lan {
    /// # Errors
    /// When this machine gives out no namespaces, bridges or cables; says what to do.
    pub(super) fn open() -> Result<Self> {
        netns::sweep()?;
        let switch = Namespace::new("switch")?;
        let missing = "不能新建网桥或 veth；请以 root 运行，并在宿主机执行 modprobe bridge veth / \
                       cannot make a bridge or a cable: run this as root, in a container with \
                       NET_ADMIN, and on its host: modprobe bridge veth (WEIR_SKIP=wan leaves \
                       these stories out)";
        switch.ip(&["link", "add", "br0", "type", "bridge"]).context(missing)?;
        switch.ip(&["address", "add", &format!("{WITNESS}{MASK}"), "dev", "br0"])?;
        switch.ip(&["link", "set", "dev", "br0", "up"])?;
        let mut lan = Self { switch, machines: Vec::new() };
        for (name, address) in MACHINES {
            let (machine, port) = (Namespace::new(name)?, port(name));
            let cable = ["link", "add", &port, "type", "veth", "peer", "name", INTERFACE];
            lan.switch.ip(&[&cable[..], &["netns", machine.name()]].concat()).context(missing)?;
            lan.switch.ip(&["link", "set", "dev", &port, "master", "br0", "up"])?;
            machine.ip(&["address", "add", &format!("{address}{MASK}"), "dev", INTERFACE])?;
            machine.ip(&["link", "set", "dev", INTERFACE, "up"])?;
            lan.machines.push((name, machine));
        }
        Ok(lan)
    }

    pub(super) fn at(&self, machine: &str) -> Result<&Namespace> {
        let found = self.machines.iter().find(|(name, _)| *name == machine);
        Ok(&found.with_context(|| format!("no machine {machine}"))?.1)
    }

    /// Where telephones and loudspeakers are.
    pub(super) fn devices(&self) -> Result<&Namespace> {
        self.at(DEVICES)
    }

    /// From now on nothing passes to it or from it, and nobody is told.
    pub(super) fn unplug(&self, machine: &str) -> Result<()> {
        self.switch.ip(&["link", "set", "dev", &port(machine), "down"]).map(drop)
    }

    pub(super) fn plug(&self, machine: &str) -> Result<()> {
        self.switch.ip(&["link", "set", "dev", &port(machine), "up"]).map(drop)
    }

    /// The nodes that have an address at which the site is served, in order.
    pub(super) fn holders(&self) -> Result<Vec<&'static str>> {
        let mut holders = Vec::new();
        for name in NODES {
            for service in [SHARED, APART] {
                let words = ["-o", "address", "show", "dev", INTERFACE, "to", service];
                if !self.at(name)?.ip(&words)?.trim().is_empty() {
                    holders.push(name);
                }
            }
        }
        Ok(holders)
    }
}
