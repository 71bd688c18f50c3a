import test from "ava";
import {
  configFileIn,
  planEngineChanges,
  restoreAddress,
  type EngineChanges,
  type EngineConfig,
} from "../../../src/worker/socket/core/engine-config.ts";
import { DROP_INS, type TextFile } from "../../../src/worker/socket/core/units.ts";

const OLD = "unix:///var/run/docker.sock";
const NEW = "unix:///var/run/docker-engine.sock";
const OVERRIDE = "/etc/systemd/system/docker.service.d/override.conf";

function unit(flags: string, path = "/lib/systemd/system/docker.service"): TextFile {
  return { path, text: `[Service]\nExecStart=\nExecStart=/usr/bin/dockerd ${flags}\n` };
}

function config(flags: string, rest: Partial<EngineConfig> = {}): EngineConfig {
  const argv = ["dockerd", ...flags.split(" ")];
  const files = { unitFiles: [unit(flags)], environmentFiles: [], daemonJson: undefined };
  return { argv, listens: ["/run/docker.sock"], ...files, ...rest };
}

function plan(engine: EngineConfig): EngineChanges {
  const result = planEngineChanges(engine);
  if (!result.ok) throw new Error(result.error);
  return result.value;
}

function dropIn(engine: EngineConfig, name: keyof typeof DROP_INS): string {
  return plan(engine).dropIns.find(({ path }) => path === DROP_INS[name])?.text ?? "";
}

test("planEngineChanges: with fd://, docker.socket moves and keeps its TCP port", (t) => {
  const engine = config("-H fd://", { listens: ["/run/docker.sock", "127.0.0.1:2375"] });
  t.regex(dropIn(engine, "listen"), /=\n.*=\/run\/docker-engine.sock\n.*=127.0.0.1:2375\n$/);
  t.is(dropIn(engine, "command"), "");
  t.deepEqual(plan(engine).edits, []);
});

for (const flag of ["-H ", "-H", "-H=", "--host ", "--host="]) {
  test(`planEngineChanges: '${flag}' is edited in the operator's drop-in, reversibly`, (t) => {
    const override = unit(flag + OLD, OVERRIDE);
    const { edits } = plan(config(flag + OLD, { unitFiles: [unit("-H fd://"), override] }));
    t.deepEqual(edits, [unit(flag + NEW, OVERRIDE)]);
    t.is(restoreAddress(edits[0]?.text ?? ""), override.text);
    t.deepEqual(plan(config(flag + NEW, { unitFiles: edits })).edits, edits);
  });
}

test("planEngineChanges: a package's unit is copied with its continuation lines", (t) => {
  const engine = config(`-H ${OLD}`, { unitFiles: [unit(`-H ${OLD} \\\n# note\n  $OPTS`)] });
  t.regex(dropIn(engine, "command"), /dockerd -H \S+docker-engine.sock +\$OPTS\n$/);
  t.deepEqual(plan(engine).edits, []);
});

for (const flags of ["--debug", "-H unix://"]) {
  test(`planEngineChanges: '${flags}' means the default path, which gets replaced`, (t) => {
    const engine = config(flags, { unitFiles: [unit(flags, OVERRIDE)] });
    t.regex(dropIn(engine, "command"), / -H unix:\/\/\/run\/docker-engine.sock\n$/);
  });
}

test("planEngineChanges: comments and DOCKER_HOST in an environment file stay", (t) => {
  const file = (host: string): TextFile => ({
    path: "/etc/default/docker",
    text: `#OPTS="-H ${OLD}"\nDOCKER_HOST="${OLD}"\nOPTS="-H ${host}"\n`,
  });
  const engine = config(`-H ${OLD}`, { unitFiles: [unit("$OPTS")], environmentFiles: [file(OLD)] });
  t.deepEqual(plan(engine).edits, [file(NEW)]);
});

test("planEngineChanges: daemon.json keeps its layout and its other hosts", (t) => {
  const file = (host: string): TextFile => ({
    path: "/etc/docker/daemon.json",
    text: `{\n\t"hosts" : ["tcp://[::1]:2375","${host}"]\n}`,
  });
  t.deepEqual(plan(config("", { daemonJson: file(OLD) })).edits, [file(NEW)]);
});

const REFUSED: Record<string, readonly [EngineConfig, RegExp]> = {
  "an address in a wrapper script": [
    config(`-H ${OLD}`, { unitFiles: [{ path: OVERRIDE, text: "ExecStart=/opt/start" }] }),
    /ExecStart/,
  ],
  "an escaped address in daemon.json": [
    config("", { daemonJson: { path: "/d", text: '{"hosts":["unix:\\/\\/\\/run/docker.sock"]}' } }),
    /"hosts" in \/d/,
  ],
  "an engine on another socket": [config("-H fd://", { listens: ["/x"] }), /does not listen/],
};

for (const [name, [engine, reason]] of Object.entries(REFUSED)) {
  test(`planEngineChanges: refuses ${name}`, (t) => {
    const result = planEngineChanges(engine);
    t.regex(result.ok ? "" : result.error, reason);
  });
}

test("configFileIn: follows --config-file", (t) => {
  t.is(configFileIn(["dockerd", "--config-file", "/a"]), "/a");
  t.is(configFileIn(["dockerd"]), "/etc/docker/daemon.json");
});
