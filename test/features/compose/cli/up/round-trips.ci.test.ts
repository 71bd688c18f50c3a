// Over SSH each serial round trip costs the link's latency. A failure lists the rounds.

import test, { type ExecutionContext } from "ava";
import { IMAGES, RecordedScene, service, type Rounds } from "./recorded-scene.ts";

const MAX_BEFORE_UPDATE = 16;
const MAX_UNCHANGED = 17;

function write(scene: RecordedScene, image: string): void {
  const db = service({ volumes: ["db:/data"], "x-skein": { standby: "auto" } });
  const web = service({ image, depends_on: ["db"], "x-skein": { route: "shop.test:80" } });
  scene.write({ db, web }, { volumes: { db: {} } });
}

async function openShop(): Promise<RecordedScene> {
  const scene = await RecordedScene.open();
  write(scene, IMAGES.one);
  await scene.prepare("up --enable-proxy");
  // This one records the volume's home.
  await scene.prepare("up");
  return scene;
}

function checkCount(t: ExecutionContext, rounds: Rounds, limit: number): void {
  const lines = rounds.flatMap((round, at) =>
    round.map(({ method, path }, place) => {
      const number = place === 0 ? String(at + 1) : "";
      return `${number.padStart(2)} ${method} ${path.replace(/(sha256:\w{4})\w+/, "$1")}`;
    }),
  );
  t.log(lines.join("\n"));
  t.true(rounds.length <= limit, `${rounds.length} serial round trips, but the limit is ${limit}`);
}

test.serial("up: few serial round trips precede the update of a changed image", async (t) => {
  await using scene = await openShop();
  write(scene, IMAGES.two);

  const rounds = await scene.prepare("up");

  const count = rounds.findIndex((round) =>
    round.some(({ path }) => /^\/services\/\w+\/update/.test(path)),
  );
  t.not(count, -1, "no service was updated");
  checkCount(t, rounds.slice(0, count), MAX_BEFORE_UPDATE);
});

test.serial("up: an unchanged project takes few serial round trips", async (t) => {
  await using scene = await openShop();

  checkCount(t, await scene.prepare("up"), MAX_UNCHANGED);
});
