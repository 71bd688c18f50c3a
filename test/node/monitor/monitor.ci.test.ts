import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import test, { type ExecutionContext } from "ava";
import { passphrase, temporaryFolder } from "../state-backup/support.ts";
import { address, call, init, start, untilResponse, untilSwarm, type Skeind } from "../skeind.ts";
import { useRestic } from "../../e2e/rig/backup-programs.ts";
import { Chat } from "../../e2e/sick/chat.ts";

const [HOST] = address.split(":");

/** These need a second node, a pool, an image, a proxy or a sick host. Simulations check their names. */
const SIMULATED_METRIC =
  /^skein_(volume_(standby_|failover_|history_|rewinding$|unprotected_)|site_waits_|entry_|node_fault$)/;

async function enableAlerts(t: ExecutionContext, skeind: Skeind): Promise<void> {
  const chat = new Chat();
  t.teardown(() => chat.close());
  await call(skeind, "POST", "/skein/alerts", { URL: await chat.listen("127.0.0.1") });
}

function startIn(t: ExecutionContext, config = ""): { skeind: Skeind; folder: string } {
  t.timeout(180_000);
  const folder = mkdtempSync(join(tmpdir(), "skein-monitor-"));
  t.teardown(async () => {
    await skeind.exitCode;
    rmSync(folder, { recursive: true, force: true });
  });
  writeFileSync(join(folder, "skeind.yaml"), config);
  const skeind = start(t, join(folder, "state"), "", ["--config", join(folder, "skeind.yaml")]);
  return { skeind, folder };
}

function backupConfig(folder: string): string {
  writeFileSync(join(folder, "key"), passphrase);
  return `backup: { directory: ${folder}/backups, key-file: ${folder}/key }`;
}

function skein({ socket }: Skeind, line: string): string {
  const args = ["build/bin/skein.js", "-H", `unix://${socket}`, ...line.split(" ")];
  return execFileSync(process.execPath, args, { encoding: "utf8", stdio: "pipe" });
}

async function untilText(skeind: Skeind, path: string, text: string): Promise<string> {
  const textOf = (body: unknown): string =>
    typeof body === "string" ? body : JSON.stringify(body);
  return textOf(
    (await untilResponse(skeind, path, ({ body }) => textOf(body).includes(text))).body,
  );
}

/** Creates a service that restarts once, and one that stays pending. */
async function createServices(skeind: Skeind, container: object): Promise<void> {
  for (const [Name, Constraints] of [
    ["failing", []],
    ["stuck", ["node.labels.zone==moon"]],
  ]) {
    await call(
      skeind,
      "POST",
      "/services/create",
      {
        Name,
        Labels: { auth: "planted-label" },
        TaskTemplate: {
          ContainerSpec: { Image: "none", ...container },
          Placement: { Constraints },
          RestartPolicy: { Delay: 1e6, MaxAttempts: 1 },
        },
      },
      { "X-Registry-Auth": btoa('{"password":"planted-registry"}') },
    );
  }
  await untilText(skeind, "/metrics", 'skein_pending_tasks{reason="constraints"} 1');
  await untilText(skeind, "/metrics", 'skein_service_restarts_total{service="failing"} 1');
}

/** Returns the metrics once the cluster's CA has signed for a route. No node runs the proxy. */
async function withCertificate(skeind: Skeind): Promise<string> {
  const directory = `--acme-directory https://${HOST}/unused`;
  skein(skeind, `proxy enable --detach --constraint node.labels.zone==moon ${directory}`);
  await call(skeind, "POST", "/services/create", {
    Name: "site",
    Labels: { "skein.route": "site.internal" },
    Mode: { Replicated: { Replicas: 0 } },
    TaskTemplate: { ContainerSpec: { Image: "none" } },
  });
  await untilText(skeind, "/metrics", 'skein_site_down{site="site.internal"} 0');
  return untilText(skeind, "/metrics", 'expiry_days{host="site.internal"} 89.');
}

/** Waits for the metrics of a scheduled job that has succeeded. */
async function runScheduledJob(skeind: Skeind): Promise<void> {
  await call(skeind, "POST", "/services/create", {
    Name: "nightly",
    Labels: { "skein.schedule": "off" },
    Mode: { ReplicatedJob: {} },
    TaskTemplate: { ContainerSpec: { Image: "none", Command: ["true"] } },
  });
  await call(skeind, "POST", "/skein/jobs/nightly/run");
  await untilText(skeind, "/metrics", 'last_success_timestamp_seconds{service="nightly"}');
}

async function deployProject(skeind: Skeind, file: string): Promise<void> {
  const deploy = "{ replicas: 0, update_config: { monitor: 1ms } }";
  writeFileSync(file, `services: { web: { image: app.invalid/app, deploy: ${deploy} } }`);
  skein(skeind, `up -p shop -f ${file}`);
  await untilText(skeind, "/metrics", 'skein_project_release_succeeded{project="shop"} 1');
}

test.serial("monitoring: metrics and events report failing and pending tasks", async (t) => {
  await useRestic();
  const { skeind, folder } = startIn(t, backupConfig(temporaryFolder(t)));
  await init(skeind);
  await createServices(skeind, { Command: ["sh", "-c", "exit 3"] });
  await call(skeind, "GET", "/services/unbounded");
  await call(skeind, "GET", "/unbounded");

  const metrics = await untilText(skeind, "/metrics", 'tasks_total{state="failed"} 2');
  for (const line of [
    /^swarm_manager_leader 1$/m,
    /^skein_build_info{version=".+",commit=".*"} 1$/m,
    /^swarm_manager_nodes{state="ready"} 1$/m,
    /^swarm_manager_tasks_total{state="orphaned"} 0$/m,
    /^swarm_raft_transaction_latency_seconds_count [1-9]/m,
    /^swarm_store_read_tx_latency_seconds_count [1-9]/m,
    /^swarm_store_memory_store_lock_duration_seconds_count [1-9]/m,
    /^skein_placement_seconds_count 2$/m,
    /^skein_dispatcher_sessions 1$/m,
    /^skein_raft_elections_total 1$/m,
    /^skein_network_free_addresses{network="ingress"} \d{3}/m,
    /^skein_certificate_expiry_days{certificate="node"} (89|90)/m,
    /^skein_api_requests_total{route="POST \/services\/create",code="201"} 2$/m,
  ])
    t.regex(metrics, line);
  t.notRegex(metrics, /unbounded/);
  await runScheduledJob(skeind);
  await deployProject(skeind, join(folder, "compose.yaml"));
  await call(skeind, "POST", "/skein/tokens", { Role: "viewer", LifetimeSeconds: 60 });
  await call(skeind, "POST", "/skein/backups", {
    Location: join(folder, "store"),
    Key: "0123456789abcdef",
  });
  await enableAlerts(t, skeind);
  const allMetrics = await withCertificate(skeind);
  for (const file of [
    "deploy/monitoring/alerts.yaml",
    "deploy/monitoring/dashboard.json",
    "docs/reference/monitoring.md",
  ]) {
    const names = readFileSync(file, "utf8").match(/\b(skein|swarm|process)_\w+_\w+/g) ?? [];
    t.deepEqual(
      names.filter((name) => !SIMULATED_METRIC.test(name) && !allMetrics.includes(`\n${name}`)),
      [],
      file,
    );
  }

  const events = skein(skeind, "events --since 1h --until 0s -f service=failing");
  t.regex(events, /^\S+Z service create /);
  t.regex(events, /task failed \w+ \(exitCode=3, .*node.name=small, reason=.*exit \(3\)/);
  t.regex(events, /task create .*reason=task \w+ ended on small as failed.*restart 1 of 1/);
  t.notRegex(events, /stuck/);
  t.regex(
    skein(skeind, "events --since 1h --until 0s -f task=stuck --format json"),
    /"pending".*no suitable node/,
  );

  await call(skeind, "DELETE", "/services/stuck");
  t.notRegex(await untilText(skeind, "/metrics", '{reason="constraints"} 0'), /stuck/);
});

test.serial(
  "backup schedule: follows reloads, and reports failure and success as metrics",
  async (t) => {
    const { skeind, folder } = startIn(t);
    const reload = (config: string): void => {
      writeFileSync(join(folder, "skeind.yaml"), config);
      skeind.process.kill("SIGHUP");
    };
    await init(skeind);
    writeFileSync(join(folder, "backups"), "not a directory");

    reload(backupConfig(folder));
    t.regex(
      await untilText(skeind, "/metrics", "\nskein_backup_failing 1"),
      /timestamp_seconds 0$/m,
    );
    rmSync(join(folder, "backups"));
    reload(backupConfig(folder));
    t.regex(
      await untilText(skeind, "/metrics", "\nskein_backup_failing 0"),
      /timestamp_seconds \d{10}/,
    );
    reload("");
    await untilResponse(skeind, "/metrics", ({ body }) => !String(body).includes("skein_backup"));
    t.notRegex(skeind.stderr, /needs a restart/);
  },
);

test.serial("metrics port: serves only probes, and follows the file like the labels", async (t) => {
  const { skeind, folder } = startIn(t, `metrics-addr: ${HOST}:4378`);
  const get = async (target: string): Promise<string> => {
    const response = await fetch(`http://${HOST}:${target}`);
    return `${response.status} ${await response.text()}`;
  };
  const reload = async (config: string, logged: string): Promise<void> => {
    writeFileSync(join(folder, "skeind.yaml"), config);
    skeind.process.kill("SIGHUP");
    await untilResponse(skeind, "/livez", () => skeind.stderr.includes(logged));
  };
  await untilText(skeind, "/livez", "ok");
  t.is(await get("4378/readyz"), "503 not ready\n");
  t.regex(await get("4378/readyz?verbose"), /\[-\]swarm failed: .*inactive/);
  t.regex(await get("4378/metrics"), /^swarm_node_manager 0$/m);
  for (const path of ["info", "skein/support-dump"]) t.regex(await get(`4378/${path}`), /^404/);
  await init(skeind);
  await untilText(skeind, "/readyz", "ok");

  await reload(`metrics-addr: ${address}`, "reload failed"); // The cluster port is taken.
  t.is(await get("4378/livez"), "200 ok\n");
  await reload(`metrics-addr: ${HOST}:4379\nlabel: { zone: east }`, "configuration reloaded");
  t.is(await get("4379/livez"), "200 ok\n");
  await t.throwsAsync(get("4378/livez"));
  await untilText(skeind, "/nodes", '"zone":"east"');
});

test.serial("support dump: has the diagnostics and none of the planted secrets", async (t) => {
  // The webhook points at this node's own cluster port, which rejects it.
  const { skeind, folder } = startIn(
    t,
    `log-level: debug\nboard-webhook: http://${address}/planted-hook`,
  );
  await init(skeind);
  for (const kind of ["secrets", "configs"]) {
    await call(skeind, "POST", `/${kind}/create`, { Name: "one", Data: btoa(`planted-${kind}`) });
  }
  await createServices(skeind, {
    Command: ["planted-command"],
    Args: ["planted-argument"],
    Env: ["A=planted-env"],
  });
  await untilText(skeind, "/metrics", "skein_placement_seconds_count 2");
  t.regex(await untilText(skeind, "/tasks", "Err"), /"Err":"[^}]*planted-command/);
  const file = join(folder, "dump.tar.gz");

  t.is(skein(skeind, `support dump ${file}`), `${file}\n`);

  t.notRegex(
    gunzipSync(readFileSync(file)).toString(),
    /planted|cGxhbnRl|eyJwYXNz|SWMTKN|SWMKEY|PRIVATE KEY/,
  );
  for (const [name, content] of Object.entries({
    "versions.json": /"commit".*kernelVersion/s,
    "configuration.json": /"log-level": "debug"/,
    "logs.jsonl": /"msg":"ready"/,
    "raft.json": /"leading": true/,
    "nodes.json": /"Hostname": "small"/,
    "pending-tasks.json": /no suitable node.*zone==moon/,
    "failed-tasks.json": /redacted/,
    "metrics.txt": /swarm_manager_leader 1/,
    "errors.txt": /^(kernel\/.*\n)*$/,
  }))
    t.regex(String(execFileSync("tar", ["-xOf", file, `skein-support/${name}`])), content);
  t.is(statSync(file).mode & 0o777, 0o600);
  t.throws(() => skein(skeind, `support dump ${file}`), { message: /already exists/ });
});

test.serial(
  "monitoring: readiness, metrics and dumps follow a promotion and a lost quorum",
  async (t) => {
    const { skeind: first } = startIn(t);
    const { skeind: second, folder } = startIn(t);
    await init(first);
    await untilText(second, "/livez", "ok");
    await call(second, "POST", "/swarm/join", {
      ListenAddr: `${HOST}:4380`,
      AdvertiseAddr: `${HOST}:4380`,
      RemoteAddrs: [address],
      JoinToken: skein(first, "join-token -q worker").trim(),
    });
    await untilText(second, "/readyz?verbose", "[+]swarm ok\n[+]session ok\n[+]engine ok\nok");
    const { NodeID } = await untilSwarm(second, () => true);

    skein(first, `node promote ${NodeID}`);
    await untilText(second, "/readyz?verbose", "[+]applied ok");
    await untilText(first, "/metrics", `skein_raft_member_lag_entries{node_id="${NodeID}"} 0`);
    await untilText(first, `/nodes/${NodeID}`, '"Reachability":"reachable"');

    first.process.kill("SIGKILL");
    for (const check of ["leader", "applied", "session"]) {
      await untilText(second, "/readyz?verbose", `[-]${check} failed`);
    }
    await untilText(second, "/metrics", "skein_raft_has_leader 0");
    const file = skein(second, `support dump ${join(folder, "dump.tar.gz")}`).trim();
    t.regex(gunzipSync(readFileSync(file)).toString(), /"leading": false/);
  },
);
