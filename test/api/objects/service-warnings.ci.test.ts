import test from "ava";
import { skein } from "../../cli/run-in-process.ts";
import { ApiScene } from "../support/api-scene.ts";

const CREATE = "service create -d --no-resolve-image --name db";
const VOLUME = "--mount src=data,dst=/data";
const FIRST = "--update-order start-first";
const SLOT_VOLUME = "--mount src=s{{.Task.Slot}},dst=/slot";
const DRAIN = "--label skein.drain=start-first";

async function stderrOf(scene: ApiScene, line: string): Promise<string> {
  const { code, stderr } = await skein(line.split(" "), { host: `unix://${scene.socket}` });
  if (code !== 0) throw new Error(stderr);
  return stderr;
}

for (const [flags, expected] of [
  [`${FIRST} ${VOLUME}`, /^service db: with the update order start-first, .* volume data /],
  [
    `--rollback-order start-first --mount type=bind,src=/srv,dst=/d`,
    /rollback order .* path \/srv/,
  ],
  [`${FIRST} ${VOLUME} --mode global`, /start-first/],
  [`${FIRST} ${VOLUME} --replicas 2`, /^$/],
  [`${FIRST} ${VOLUME},readonly`, /^$/],
  [`${FIRST} --mount dst=/anonymous`, /^$/],
  [VOLUME, /^$/],
  [`${FIRST} ${VOLUME} ${SLOT_VOLUME} --replicas 2`, /task write volume s\{\{.Task.Slot\}\} at/],
  [`${FIRST} --mount type=bind,src=/srv/{{.Task.Slot}},dst=/d --replicas 2`, /path \/srv/],
  [`${FIRST} ${SLOT_VOLUME} --replicas 0`, /^$/],
  [`${FIRST} --mount src=s{{.Task.Slot}}{{.Task.ID}},dst=/d --replicas 2`, /^$/],
  [`${DRAIN} ${VOLUME}`, /^service db: with the label skein.drain=start-first, .* volume data,/],
  [`${DRAIN} --mount type=bind,src=/srv,dst=/d`, /path \/srv, .* network storage/],
  [`${DRAIN} ${SLOT_VOLUME} --replicas 2`, /skein.drain=start-first/],
  [`${DRAIN} ${VOLUME} --replicas 2`, /^$/],
  [`${DRAIN} ${VOLUME} --mode global`, /^$/],
  [`${DRAIN} ${VOLUME},readonly`, /^$/],
  [`--label skein.drain=stop-first ${VOLUME}`, /^$/],
  ["--label skein.patiense=1m", /a service has no setting skein.patiense: .*skein.patience/],
  ["--container-label skein.patience=1m", /container label skein.patience has no effect/],
] as const) {
  test(`service create: ${flags} warns ${String(expected)}`, async (t) => {
    await using scene = await ApiScene.managing();

    t.regex(await stderrOf(scene, `${CREATE} ${flags} app`), expected);
  });
}

test("service scale, update and rollback: warn about the resulting spec", async (t) => {
  await using scene = await ApiScene.managing();
  await stderrOf(scene, `${CREATE} ${FIRST} ${VOLUME} --replicas 2 app`);

  t.regex(await stderrOf(scene, "service scale -d db=1"), /start-first/);
  t.regex(await stderrOf(scene, "service update -d --env-add A=1 db"), /start-first/);
  t.is(await stderrOf(scene, "service update -d --update-order stop-first db"), "");
  t.regex(await stderrOf(scene, "service rollback -d db"), /start-first/);
});

test("service create and update: warn if a mesh port opens a service whose networks are internal", async (t) => {
  await using scene = await ApiScene.managing();
  for (const network of ["--internal closed", "open"])
    await stderrOf(scene, `network create ${network}`);
  const update = (flags: string): Promise<string> =>
    stderrOf(scene, `service update -d ${flags} db`);
  const warning = /^service db: all of its networks are internal, .* ingress network/;

  t.regex(await stderrOf(scene, `${CREATE} --network closed -p 8080:80 app`), warning);
  t.is(await update("--network-add open"), "");
  t.regex(await stderrOf(scene, "service rollback -d db"), warning);
  t.is(await update("--publish-rm 80 --publish-add mode=host,target=81"), "");
  t.is(await update("--network-rm closed --publish-add 8080:80"), "");
});

test("stack deploy: warns about start-first with a writable volume", async (t) => {
  await using scene = await ApiScene.managing();
  const db = {
    image: "app",
    volumes: ["/srv:/data"],
    deploy: { update_config: { order: "start-first" } },
  };
  const { stderr } = await skein("stack deploy -d --resolve-image never -c - shop".split(" "), {
    host: `unix://${scene.socket}`,
    input: JSON.stringify({ services: { db } }),
  });

  t.regex(stderr, /^service shop_db: with the update order start-first/m);
});
