import test from "ava";
import { upkeepAdvice } from "../../src/manager/board/risks/upkeep-advice.ts";
import {
  makeAnnotations,
  makeContainerSpec,
  makeEngineDescription,
  makeMount,
  makeNodeDescription,
  makeService,
  makeServiceSpec,
  makeTaskSpec,
  makeHealthConfig,
  type ContainerSpec,
  type Service,
} from "../../src/model/generated/types.ts";
import { rebootTimeIn } from "../../src/node/engine/reboot-time.ts";
import { replacedFileIn } from "../../src/node/engine/restart-due.ts";
import { node } from "../support/build.ts";
import { classifyRisks } from "../../src/manager/board/risks/risk-kinds.ts";

function keysOf(
  engines: readonly Record<string, string>[],
  services: readonly Service[] = [],
): string {
  const nodes = engines.map((labels, at) => ({
    ...node(`n${at}`),
    description: makeNodeDescription({ engine: makeEngineDescription({ labels }) }),
  }));
  const view = {
    nodes: { all: () => nodes },
    services: { all: () => services },
  };
  const { advice = [] } = classifyRisks(upkeepAdvice(view), [], 1);
  return advice.map(({ key }) => key).join();
}

function service(fields: Partial<ContainerSpec>, labels = {}): Service {
  const task = makeTaskSpec({
    container: makeContainerSpec({ mounts: [makeMount({ source: "data" })], ...fields }),
  });
  return makeService({
    spec: makeServiceSpec({
      annotations: makeAnnotations({ name: "s", labels }),
      replicated: { replicas: 1 },
      task,
    }),
  });
}

test("upkeep advice: names engines without live-restore, and reboots that overlap", (t) => {
  const at = (...times: string[]): string =>
    keysOf(times.map((time) => ({ "io.skein.reboot-time": time })));
  t.is(keysOf([{}, {}]), "");
  t.is(keysOf([{ "io.skein.live-restore": "false" }]), "live-restore");
  t.is(at("23:55", "00:05"), "reboots");
  t.is(at("now", "now"), "reboots");
  t.is(at("02:00", "02:15", "now"), "");
});

test("upkeep advice: names a database's default grace period, and a site without a check", (t) => {
  const route = { "skein.route": "shop.example.org" };
  t.is(keysOf([], [service({ image: "postgres:18@sha256:00" })]), "grace:s");
  t.is(
    keysOf([], [service({ image: "postgres", stopGracePeriod: { seconds: 120, nanos: 0 } })]),
    "",
  );
  t.is(keysOf([], [service({ image: "postgres-exporter" }, route)]), "health:s");
  t.is(keysOf([], [service({ healthcheck: makeHealthConfig() }, route)]), "");
});

test("upkeep advice: a restart is due once an update has replaced a library of the daemon", (t) => {
  const mapping = (mode: string, path: string): string =>
    `7f10-7f20 ${mode} 00026000 fe:01 1234       ${path}\n`;
  const harmless = [
    mapping("r-xp", "/usr/lib/x86_64-linux-gnu/libm.so.6"),
    mapping("r--p", "/usr/lib/locale/locale-archive (deleted)"),
    mapping("r-xp", "/memfd:jit (deleted)"),
  ].join("");

  t.is(replacedFileIn(harmless), undefined);
  t.is(
    replacedFileIn(harmless + mapping("r-xp", "/usr/lib/x86_64-linux-gnu/libc.so.6 (deleted)")),
    "libc.so.6",
  );
  t.is(keysOf([{}, { "io.skein.restart-due": "libc.so.6" }]), "libraries");
});

test("rebootTimeIn: skips comments, takes the last value and converts it to UTC", (t) => {
  const on = 'Unattended-Upgrade::Automatic-Reboot "true";\r\n';
  t.is(rebootTimeIn(`//${on}# ${on}/*\n${on}*/`, 0), undefined);
  t.is(rebootTimeIn(on + on.replace("true", "false"), 0), undefined);
  t.is(rebootTimeIn(`Clean "rm /var/*.deb";\n${on}`, 0), "now");
  t.is(rebootTimeIn(`${on}Unattended-Upgrade { Automatic-Reboot-Time "0:30"; };`, -60), "23:30");
});
