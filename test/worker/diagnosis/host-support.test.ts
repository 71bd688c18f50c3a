import test from "ava";
import {
  OVERLAY_PROGRAMS,
  missingProgramsMessage,
} from "../../../src/worker/diagnosis/packages.ts";
import { checkKernel, checkPrograms } from "../../../src/worker/network/kernel/host-support.ts";
import type { Run } from "../../../src/worker/network/kernel/programs.ts";

const NEVER = new AbortController().signal;

/** A Debian host on which the matching commands fail. */
function failing(commands: RegExp, stderr = ""): Run {
  return async (argv) =>
    commands.test(argv.join(" "))
      ? { code: 2, stdout: "", stderr }
      : { code: 0, stdout: argv[0] === "cat" ? "ID=debian\n" : "", stderr: "" };
}

for (const [osRelease, remedy] of [
  ["ID=linuxmint\r\nID_LIKE='ubuntu debian'\r\n", "run 'apt-get install iproute2 conntrack'"],
  ['ID="rocky"\nID_LIKE="rhel centos fedora"', "run 'dnf install iproute conntrack-tools'"],
  ["ID=alpine", "run 'apk add iproute2 conntrack-tools'"],
  ["ID=nixos\nVARIANT_ID=debian", "install iproute2, conntrack"],
] as const) {
  test(`missingProgramsMessage: ${JSON.stringify(osRelease)} suggests to ${remedy}`, (t) => {
    t.is(
      missingProgramsMessage(["ip", "bridge", "conntrack"], osRelease),
      `ip, bridge, conntrack are missing: ${remedy}`,
    );
  });
}

test("checkPrograms: one command installs all missing programs", async (t) => {
  t.is(
    await checkPrograms(failing(/^(ip|nft) /), OVERLAY_PROGRAMS, NEVER),
    "ip, nft are missing: run 'apt-get install iproute2 nftables'",
  );
});

for (const [commands, stderr, expected] of [
  [/type vxlan/, "Error: Unknown device type.", /lacks vxlan: run 'modprobe -a vxlan'/],
  [/type v/, "RTNETLINK answers: Operation not supported", /'modprobe -a veth vxlan'/],
  [/^ip/, "RTNETLINK answers: Operation not permitted", /CAP_NET_ADMIN/],
  [/^nft/, "Error: Could not process rule", /process rule\): run 'modprobe -a nf_tables/],
] as const) {
  test(`checkKernel: "${stderr}" is reported with its fix`, async (t) => {
    t.regex((await checkKernel(failing(commands, stderr), NEVER)) ?? "", expected);
  });
}

test("checkKernel: a driver that rejects the probe's address is present", async (t) => {
  const run = failing(/^ip/, "RTNETLINK answers: Cannot assign requested address");
  t.is(await checkKernel(run, NEVER), undefined);
});
