import test from "ava";
import { parseFlows, socketFilter } from "../../../../src/worker/network/kernel/tcp-flows.ts";

const DEAD = new Set(["10.0.1.5", "fd00::5"]);

/** Formats a line of `conntrack -L`. */
function entry(state: string, client: string, destination: string, server: string): string {
  const original = `src=${client} dst=${destination} sport=40000 dport=80 zone-orig=1`;
  const reply = `src=${server} dst=${client} sport=8080 dport=40000`;
  return `tcp      6 431999 ${state} ${original} ${reply} [ASSURED] mark=0 use=1`;
}

test("parseFlows: finds translated, direct and incoming connections of dead tasks", (t) => {
  const listing = [
    entry("ESTABLISHED", "10.0.1.7", "10.0.1.2", "10.0.1.5"),
    entry("FIN_WAIT", "10.0.1.7", "10.0.1.5", "10.0.1.5"),
    entry("ESTABLISHED", "10.0.1.5", "10.0.1.7", "10.0.1.7"),
    entry("ESTABLISHED", "10.0.1.7", "10.0.1.2", "10.0.1.50"),
    entry("TIME_WAIT", "10.0.1.7", "10.0.1.2", "10.0.1.5"),
    entry("SYN_SENT", "10.0.1.7", "10.0.1.2", "10.0.1.5"),
    "",
  ];

  const flows = parseFlows(listing.join("\n"), DEAD);

  t.deepEqual(
    flows.map(({ local, remote, backend, isEstablished }) => [
      `${local.address}:${local.port} ${remote.address}:${remote.port}`,
      backend,
      isEstablished,
    ]),
    [
      ["10.0.1.7:40000 10.0.1.2:80", "10.0.1.5", true],
      ["10.0.1.7:40000 10.0.1.5:80", undefined, false],
      ["10.0.1.7:8080 10.0.1.5:40000", undefined, true],
    ],
  );
});

test("socketFilter: selects each flow's socket unless the task has closed it", (t) => {
  const listing = [
    entry("ESTABLISHED", "10.0.1.7", "10.0.1.2", "10.0.1.5"),
    entry("ESTABLISHED", "fd00::7", "fd00::2", "fd00::5"),
  ];
  const [first, second] = parseFlows(listing.join("\n"), DEAD);

  t.is(
    socketFilter([first!, second!]).join(" "),
    "state established state fin-wait-1 state fin-wait-2 " +
      "( src 10.0.1.7:40000 and dst 10.0.1.2:80 ) or ( src [fd00::7]:40000 and dst [fd00::2]:80 )",
  );
});
