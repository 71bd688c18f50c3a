import test from "ava";
import type { Service } from "../../../src/cli/engine-api/service.ts";
import { ApiScene } from "../../api/support/api-scene.ts";
import { skein } from "../../cli/run-in-process.ts";

/** Returns the task template as JSON. Flags are separated by `|`. */
async function templateAfter(createFlags: string, updateFlags: string): Promise<string> {
  await using scene = await ApiScene.managing();
  const run = async (...args: string[]): Promise<string> => {
    const host = `unix://${scene.socket}`;
    const { code, stdout, stderr } = await skein(["service", ...args], { host });
    if (code !== 0) throw new Error(stderr);
    return stdout;
  };
  await run("create", "-d", "--no-resolve-image", "--name=db", ...createFlags.split("|"), "app");
  await run("update", "-d", ...updateFlags.split("|"), "db");
  const [service] = JSON.parse(await run("inspect", "db")) as Service[];
  return JSON.stringify(service?.Spec.TaskTemplate);
}

for (const [created, update, entry] of [
  ["--mount=src=old,dst=/data/", "--mount-rm=/data", '"old"'],
  ["--mount=src=old,dst=/data", "--mount-rm=//data/./", '"old"'],
  ["--mount=src=old,dst=/data/", "--mount-add=src=new,dst=/data", '"old"'],
  ["--mount=src=old,dst=/data/", "--mount-rm=/data|--mount-add=src=new,dst=/data", '"old"'],
  ["--constraint=node.hostname == x", "--constraint-rm=node.hostname==x", "node.hostname"],
  ["--constraint=node.hostname!=x", "--constraint-rm=node.hostname != x", "node.hostname"],
  ["--host=cache=10.0.0.5", "--host-rm=cache=10.0.0.5", "cache"],
  ["--host=cache:[fd00::1]", "--host-rm=cache:[fd00:0::1]", "cache"],
  ["--host=Cache:10.0.0.5", "--host-rm=cache", "Cache"],
  ["--dns=FD00:0::1", "--dns-rm=fd00::1", "Nameservers"],
  ["--dns-search=Example.com.", "--dns-search-rm=example.com", "Search"],
] as const) {
  test(`service update: ${update} removes ${created}`, async (t) => {
    t.false((await templateAfter(created, update)).includes(entry));
  });
}

for (const [created, update, entry] of [
  ["--mount=src=old,dst=/data/db", "--mount-rm=/data", '"old"'],
  ["--constraint=node.hostname == x", "--constraint-rm=node.hostname!=x", "node.hostname == x"],
  ["--constraint=node.labels.a==b c", "--constraint-rm=node.labels.a==bc", "node.labels.a==b c"],
  ["--host=cache:10.0.0.5", "--host-rm=cache=10.0.0.6", "10.0.0.5 cache"],
] as const) {
  test(`service update: ${update} succeeds and keeps ${created}`, async (t) => {
    t.true((await templateAfter(created, update)).includes(entry));
  });
}
