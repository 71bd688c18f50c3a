import test from "ava";
import { Prng } from "../../../../src/base/prng.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { DnsForwarder } from "../../../../src/worker/network/dns/dns-forwarder.ts";
import { upstreamTimeoutMs } from "../../../../src/worker/overlay/dns/upstreams.ts";
import { SimEntropy } from "../../../simulator/entropy.ts";
import { runWithFewDescriptors } from "../../../support/exhausted-process.ts";

test("DnsForwarder: an unroutable nameserver fails the query without crashing", async (t) => {
  const forwarder = new DnsForwarder({
    clock: realClock,
    entropy: new SimEntropy(new Prng(1)),
    resolvConf: "/dev/null",
  });
  const query = Uint8Array.from([0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 1, 97, 0, 0, 1, 0, 1]);
  const { signal } = new AbortController();

  // The kernel rejects the connect call immediately.
  await t.throwsAsync(forwarder.ask(query, ["255.255.255.255"], "udp", signal), {
    message: /EACCES|ENETUNREACH|EADDRNOTAVAIL/,
  });
});

test("DnsForwarder: reads resolv.conf again after running out of file descriptors", async (t) => {
  const printed = await runWithFewDescriptors(`
    import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
    const { DnsForwarder } = await load("worker/network/dns/dns-forwarder");
    const { realClock: clock } = await load("system/real/clock");
    const directory = mkdtempSync("/tmp/skein-dns-");
    const resolvConf = directory + "/resolv.conf";
    writeFileSync(resolvConf, "nameserver 192.0.2.1\\n");
    const entropy = { bytes: (count) => new Uint8Array(count) };
    const forwarder = new DnsForwarder({ clock, entropy, resolvConf });
    // Nothing is sent: a query that is aborted already ends where it would go to a nameserver.
    const aborted = AbortSignal.abort(new Error("a nameserver is known"));
    const ask = () =>
      forwarder.ask(new Uint8Array(20), [], "udp", aborted).catch(({ message }) => message);
    exhaust();
    console.log(await ask());
    recover();
    console.log(await ask());
    rmSync(directory, { recursive: true });`);
  t.regex(printed, /^EMFILE: .*\na nameserver is known\n$/);
});

test("upstreamTimeoutMs: a sole nameserver gets longer than the last of several", (t) => {
  t.deepEqual([upstreamTimeoutMs(0, 1), upstreamTimeoutMs(1, 2)], [4_000, 2_500]);
});
