import test from "ava";
import {
  planAdd,
  type AddOptions,
  type ProbedHost,
} from "../../../src/features/hosts/core/add-plan.ts";
import { firewallAdvice } from "../../../src/features/hosts/core/firewall.ts";
import { parseFacts, type HostFacts } from "../../../src/features/hosts/core/host-facts.ts";
import { PACKAGES, facts } from "./support.ts";

/** SSH connects to `loginAddress`. */
function host(
  name: string,
  address: string,
  loginAddress = address,
  more: Partial<HostFacts> = {},
): ProbedHost {
  const addresses = [{ name: "eth0", address }];
  return {
    login: name,
    facts: facts(name, { addresses, ...more }),
    loginAddresses: [loginAddress],
  };
}

function refusals(hosts: readonly ProbedHost[], options: AddOptions = {}): string {
  const empty = { cluster: undefined, nodes: [], networks: [], packages: PACKAGES };
  const result = planAdd({ ...empty, ...options, hosts });
  return result.ok ? "" : result.error.join("\n");
}

const [PUBLIC, OTHER] = [host("p", "203.0.113.1"), host("q", "203.0.113.2")];
const TRANSLATED = host("t", "172.31.0.1", "198.51.100.1");

test("planAdd: a host with a translated address is no manager beside public ones", (t) => {
  const refusal =
    /^t: its provider translates 198.51.100.1 to 172.31.0.1, which 203.0.113.1 cannot.*--worker/;

  t.regex(refusals([TRANSLATED, PUBLIC]), refusal);
  t.regex(refusals([PUBLIC, OTHER, TRANSLATED]), refusal);
  t.is(refusals([PUBLIC, OTHER, TRANSLATED], { worker: true }), "");
  t.is(refusals([PUBLIC, TRANSLATED]), "");
  t.is(refusals([TRANSLATED, host("u", "172.31.0.2", "198.51.100.2")]), "");
  t.is(refusals([host("routed", "172.31.0.1"), PUBLIC]), "");
});

test("planAdd: refuses Docker's snap, and ufw without IPv6 in an encrypted cluster", (t) => {
  const [snap, ufw] = [{ isDockerSnap: true }, { dropsIpv6: true }].map((more) =>
    host("a", "203.0.113.9", undefined, more),
  ) as [ProbedHost, ProbedHost];

  t.regex(refusals([snap]), /^a: its Docker is the snap.*'snap remove docker'/);
  t.regex(refusals([PUBLIC, ufw]), /^a: .*IPV6=yes/);
  t.is(refusals([PUBLIC, ufw], { encrypt: false }), "");
});

test("parseFacts: finds the snap and the active firewall", (t) => {
  t.like(parseFacts("skein.ufw.ipv6=no\nskein.client=/usr/bin/docker"), {
    firewall: "iptables",
    dropsIpv6: false,
    isDockerSnap: false,
  });
  t.like(parseFacts("skein.firewall=ufw\nskein.ufw.ipv6=no\nskein.client=/snap/bin/docker"), {
    firewall: "ufw",
    dropsIpv6: true,
    isDockerSnap: true,
  });
  t.false(parseFacts('skein.firewall=ufw\nskein.ufw.ipv6="yes"').dropsIpv6);
});

test("firewallAdvice: gives the commands of the hosts' own firewalls", (t) => {
  const ports = { managerPort: "2377", dataPathPort: 4789, isEncrypted: true };
  const advice = firewallAdvice(["iptables", "nftables"], ["192.0.2.1"], ports);

  t.regex(advice, / iptables -I INPUT -p tcp -s \$node --dport 2377 -j ACCEPT/);
  t.regex(advice, /ip6tables -I INPUT -p udp -s fd73:\S+ --dport 4788 -j ACCEPT/);
  t.regex(advice, /nft insert rule inet filter input ip saddr \$node udp dport 4790 accept/);
  t.notRegex(advice, /ufw|firewall-cmd/);
});

test("planAdd: refuses a Docker that can be neither used nor installed", (t) => {
  const probed = (...lines: readonly string[]): string => {
    const base = ["hostname=a", "systemd=yes", "architecture=amd64", "address=eth0 192.168.0.1/24"];
    const output = [...base, ...lines].map((line) => `\nskein.${line}`).join("");
    return refusals([{ login: "a", facts: parseFacts(output) }]);
  };
  const engine = "docker=/usr/sbin/dockerd";

  t.regex(probed("client.version=podman version 4.3.1"), /'apt remove podman-docker'/);
  t.regex(probed("vendor=containerd.io"), /'apt remove containerd.io'/);
  t.regex(probed(engine, "engine.version=Docker version 19.03.8, build a"), /19.03.8 is too old/);
  t.regex(probed(engine, "unit.docker=masked"), /'systemctl unmask docker/);
  t.is(probed(engine, "vendor=containerd.io", "engine.version=Docker version 20.10.5+dfsg1"), "");
  t.is(probed("unit.docker=masked"), "", "a removed package leaves the mask until it returns");
});

test("planAdd: records a public address that leads to one host with a private one", (t) => {
  const recorded = (...hosts: ProbedHost[]): unknown => {
    const plan = planAdd({
      cluster: undefined,
      nodes: [],
      networks: [],
      packages: PACKAGES,
      hosts,
    });
    return plan.ok && plan.value.additions.flatMap(({ publicAddress }) => publicAddress ?? []);
  };

  t.deepEqual(recorded(TRANSLATED, host("lan", "172.31.0.2")), ["198.51.100.1"]);
  t.deepEqual(recorded(PUBLIC), []);
  t.deepEqual(recorded(TRANSLATED, host("same-gateway", "172.31.0.2", "198.51.100.1")), []);
  for (const loginAddresses of [
    ["172.31.0.1", "2001:db8::1"],
    ["198.51.100.1", "198.51.100.2"],
  ])
    t.deepEqual(recorded({ ...TRANSLATED, loginAddresses }), []);
});

test("parseFacts: an engine that does not answer is in no swarm", (t) => {
  t.like(parseFacts("skein.engine=  false"), { engineState: "", engineNodeId: "" });
  t.like(parseFacts("skein.engine=inactive  false"), { engineState: "inactive", engineNodeId: "" });
});
