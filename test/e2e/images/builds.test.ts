// Load: busy
import { randomBytes } from "node:crypto";
import { installBuildx, overSsh, skeinIn, writeFolder } from "./support.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

const FILES = {
  "compose.yaml": `
services:
  web:
    build: { context: app, target: final, args: { GREETING: "$\${literal}" }, secrets: [token] }
    image: rig.invalid/shop-app
    stop_signal: SIGKILL
    deploy: { replicas: 2, update_config: { monitor: 100ms } }
  worker:
    image: rig.invalid/shop-app:latest
    stop_signal: SIGKILL
    deploy: { update_config: { monitor: 100ms } }
secrets:
  token: { environment: TOKEN }
`,
  "app/Dockerfile": `FROM ${IMAGE} AS final
ARG GREETING
COPY large /
RUN --network=none --mount=type=secret,id=token sh -c 'echo "$GREETING $(wc -c </run/secrets/token)" >/greeting'
COPY version /
CMD ["sleep", "10000"]
FROM final
RUN false
`,
  "app/large": randomBytes(2 << 20),
  "app/version": "1",
};

rigTest("build: over SSH, only a change of the source restarts tasks", async (t) => {
  const hosts = [{ engine: "newer" }, {}] as const;
  await using cluster = await Cluster.up({ hosts }, { managers: 1, nodes: 2 });
  const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
  // The worker's host also serves as the user's laptop.
  const ssh = await overSsh(manager);
  const folder = await writeFolder(worker.host, "shop", FILES);
  const up = async (...flags: readonly string[]): Promise<string> => {
    const args = ["up", ...flags];
    const { code, stderr } = await skeinIn(worker, folder, args, { ...ssh, TOKEN: "hunter2" });
    return `exit ${code}\n${stderr}`;
  };
  const taskIds = (): Promise<string> => manager.must("stack", "ps", "-q", "shop");
  const readOnWorker = async (path: string): Promise<string> => {
    const [container = ""] = await cluster.containersOn(worker, "shop_web");
    return worker.host.docker("exec", container, "cat", path);
  };

  t.regex(
    await up("--no-build"),
    /^exit 1.*does not have the image rig\.invalid\/shop-app: omit --no-build/s,
  );
  await installBuildx(worker.host);
  t.regex(await up(), /^exit 0/);
  t.is(await readOnWorker("/greeting"), "${literal} 7");
  const first = await taskIds();

  t.regex(await up(), /^exit 0.*sent 0B of/s);
  await writeFolder(worker.host, "shop", { "app/version": "2" });
  t.regex(await up("--no-build"), /^exit 0/);
  t.is(await taskIds(), first);

  const changed = await up();
  t.regex(changed, /^exit 0.*sent [\d.]+KiB of [\d.]+MiB/s);
  t.notRegex(changed, /another engine/);
  t.is(await readOnWorker("/version"), "2");
  const second = await taskIds();

  await writeFolder(worker.host, "shop", {
    "app/Dockerfile": `FROM ${IMAGE} AS final\nCOPY no /`,
  });
  t.regex(await up(), /^exit 1.*The build failed, so no service was changed/s);
  t.is(await taskIds(), second);

  const Dockerfile = "FROM scratch\nCOPY Dockerfile /";
  const foreign = await writeFolder(worker.host, "foreign", { Dockerfile });
  await worker.host.docker("buildx", "build", "--platform=linux/s390x", "--tag=foreign", foreign);
  const { stderr } = await skeinIn(worker, foreign, ["image", "push", "foreign"], ssh);
  t.regex(stderr, /^Sending foreign to ssh:.*is for linux\/s390x, so it gets no tasks on h1 /s);
});
