import test from "ava";
import { skein } from "../../cli/run-in-process.ts";

async function create(words: string) {
  const { code, stderr, daemon } = await skein(
    `service create -d --no-resolve-image ${words}`.split(" "),
    { routes: { "POST /services/create": { json: { ID: "service1" } } } },
  );
  return { code, stderr, spec: daemon.requests.at(-1)?.body };
}

for (const [command, flag] of [
  ["--mount src=db,dst=/data", "--mount"],
  ["--replicas=3", "--replicas"],
  ["-p 80:80", "-p"],
] as const) {
  test(`service create: warns of "${command}" after the image, and passes it on`, async (t) => {
    const { code, stderr, spec } = await create(`db ${command}`);

    t.is(code, 0);
    t.regex(stderr, new RegExp(`^WARNING: ${flag} follows the image.*put it before db\n$`));
    t.like(spec, { TaskTemplate: { ContainerSpec: { Args: command.split(" ") } } });
  });
}

for (const words of [
  "db",
  "db --appendonly yes",
  "db serve --name a",
  "db -dev",
  "db -path=/data",
  "db -port=80",
  "--replicas 3 db",
]) {
  test(`service create: does not warn of "${words}"`, async (t) => {
    t.like(await create(words), { code: 0, stderr: "" });
  });
}
