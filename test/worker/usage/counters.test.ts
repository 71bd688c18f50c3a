import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import test from "ava";
import { cgroupCounters, type Counters } from "../../../src/worker/usage/counters.ts";

async function countersFrom(
  files: Readonly<Record<string, string>>,
): Promise<Counters | undefined> {
  const root = await mkdtemp(join(tmpdir(), "cgroups-"));
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), text);
  }
  return cgroupCounters({ containerId: "c0ffee", pid: 7 }, root).finally(() =>
    rm(root, { recursive: true }),
  );
}

function unified(group: string): Record<string, string> {
  return {
    [`sys/fs/cgroup/${group}/memory.current`]: "5000\n",
    [`sys/fs/cgroup/${group}/memory.stat`]: "active_file 1\ninactive_file 2000\n",
    [`sys/fs/cgroup/${group}/cpu.stat`]: "usage_usec 250000\nuser_usec 1\n",
  };
}

test("cgroupCounters: reads the container's group of cgroup v2, not a child of it", async (t) => {
  const group = "system.slice/docker-c0ffee.scope";
  const files = { "proc/7/cgroup": `0::/${group}/init.scope\n`, ...unified(group) };
  t.deepEqual(await countersFrom(files), { memory: 3000, cpuMs: 250 });
});

test("cgroupCounters: prefers the controllers of cgroup v1 on a hybrid host", async (t) => {
  const files = {
    "proc/7/cgroup": "5:memory:/docker/c0ffee\n3:cpu,cpuacct:/docker/c0ffee\n0::/docker/c0ffee\n",
    "sys/fs/cgroup/memory/docker/c0ffee/memory.usage_in_bytes": "5000\n",
    "sys/fs/cgroup/memory/docker/c0ffee/memory.stat": "inactive_file 1\ntotal_inactive_file 2000\n",
    "sys/fs/cgroup/cpuacct/docker/c0ffee/cpuacct.usage": "250000000\n",
  };
  t.deepEqual(await countersFrom(files), { memory: 3000, cpuMs: 250 });
});

test("cgroupCounters: returns undefined for a missing or reused pid, or a hidden group", async (t) => {
  t.is(await countersFrom({}), undefined);
  t.is(await countersFrom({ "proc/7/cgroup": "0::/other\n", ...unified("other") }), undefined);
  t.is(await countersFrom({ "proc/7/cgroup": "0::/../docker-c0ffee.scope\n" }), undefined);
});

test("cgroupCounters: reads the CPU time without a memory controller", async (t) => {
  const v1 = {
    "proc/7/cgroup": "3:cpu,cpuacct:/docker/c0ffee\n",
    "sys/fs/cgroup/cpuacct/docker/c0ffee/cpuacct.usage": "250000000\n",
  };
  const v2 = {
    "proc/7/cgroup": "0::/c0ffee\n",
    "sys/fs/cgroup/c0ffee/cpu.stat": "usage_usec 250000\n",
  };
  for (const files of [v1, v2]) t.deepEqual(await countersFrom(files), { memory: 0, cpuMs: 250 });
});
