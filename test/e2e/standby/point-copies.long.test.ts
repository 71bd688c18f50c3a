import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import type { Point } from "../../../src/model/generated/types.ts";
import { fingerprintOf } from "../../../src/worker/engine/volumes/fingerprint.ts";
import { shellIn } from "../../worker/engine/volumes/changing-tree.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";
import { AWKWARD_FILES, DESCRIBE, needPython } from "../skein/volume-files.ts";
import { isReadOnly } from "../../../src/features/standby/node/btrfs/subvolumes.ts";
import { PointPool, signal } from "./point-pool.ts";

const rigTest = await rigTests();
const MIB = 2 ** 20;
const overwrite = (at: number): string =>
  `dd if=/dev/urandom of=table bs=1M count=1 seek=${at} conv=notrunc status=none`;
const CHANGES = [
  "head -c 16M /dev/urandom | tee index > table; mkdir -p a/b; echo 1 > a/b/c; ln -s a link; ln a/b/c hard; mkfifo pipe; chown 7:8 hard; mkdir p q; seq 9000 | tee same > p/f; seq 2 9001 > q/f",
  `${overwrite(1)}; cp --reflink index clone; mv a/b b; mv a b/a; rm link; ln -s b link; truncate -s 64M sparse; mv p r; mv q p; mv r q; seq 9000 1<> p/f`,
  `${overwrite(2)}; rm -r b clone pipe; echo 2 > b; echo 3 > "$(printf 'x\\377')"; chmod 4711 hard; seq 9000 > new; mv new same; truncate -s 5000 q/f`,
  `${overwrite(3)}; rm hard sparse`,
];

/** Returns the bytes sent. `onChunk` runs before each chunk. */
async function copy(
  [from, to]: readonly [PointPool, PointPool],
  point: Point,
  base: Point | undefined,
  onChunk?: (bytes: number) => unknown,
): Promise<number> {
  const transfer = { point, baseId: base?.id ?? "", names: ["db"] };
  let bytes = 0;
  async function* stream(): AsyncGenerator<Uint8Array> {
    for await (const chunk of from.points.store.send(from.id, transfer, signal)) {
      await onChunk?.(bytes);
      bytes += chunk.length;
      yield chunk;
    }
  }
  await to.points.receive(to.id, transfer, stream(), signal);
  return bytes;
}

async function commonPoint(home: PointPool, standby: PointPool): Promise<Point> {
  const snapshot = await home.round(standby);
  const point = await home.add(snapshot);
  await standby.points.add(standby.id, point, snapshot, signal);
  return point;
}

function filesOf({ subvolumes }: PointPool, { id }: Point): Promise<string> {
  return fingerprintOf(join(subvolumes.pointPath(id), "db"), signal);
}

rigTest(
  "point copies: they are differences in any order and direction, also through a promoted pool",
  async (t) => {
    const [first, second, third] = [
      await PointPool.create(t),
      await PointPool.create(t),
      await PointPool.create(t),
    ];
    const data = await first.addVolume();
    await shellIn(first.subvolumes.live, "mkdir -p other/data; echo private > other/data/rows");
    const points: Point[] = [];
    for (const change of CHANGES) points.push(await shellIn(data, change).then(() => first.add()));
    const expected = await Promise.all(points.map((each) => filesOf(first, each)));
    const copyAll = async (
      pair: readonly [PointPool, PointPool],
      common: Point,
      order: readonly number[],
    ): Promise<void> => {
      let base = common;
      for (const point of order.map((at) => points[at]!)) {
        t.true((await copy(pair, point, base)) < 8 * MIB);
        base = point;
      }
      t.deepEqual(await Promise.all(points.map((each) => filesOf(pair[1], each))), expected);
      t.true((await pair[1].points.store.usage(pair[1].id, true, signal)).usedBytes < 64 * MIB);
    };

    const common = await commonPoint(first, second);
    await copyAll([first, second], common, [0, 3, 1, 2]);
    t.like(await second.list(), { 0: { names: { length: 1 } } });

    await second.subvolumes.createLive(await first.round(second), signal);
    await copyAll([second, third], await commonPoint(second, third), [3, 2, 1, 0]);

    await first.points.store.remove(
      first.id,
      points.map(({ id }) => id),
      signal,
    );
    await copyAll([second, first], common, [1, 0, 2, 3]);
  },
);

rigTest(
  "point copies: a cut stream or a wrong base leaves nothing, and rounds and retention continue",
  async (t) => {
    const pair = [await PointPool.create(t), await PointPool.create(t)] as const;
    const [home, standby] = pair;
    const data = await home.addVolume();
    await shellIn(data, "head -c 8M /dev/urandom > table; echo 1 > rows");
    const point = await home.add("", 1);
    await shellIn(data, "rm table; btrfs subvolume create nested; echo 1 > nested/rows");
    const [common, expected] = [await commonPoint(home, standby), await filesOf(home, point)];
    const wrong = await home.add("", 2);
    await shellIn(data, "echo 2 > rows");
    await standby.points.add(standby.id, wrong, await home.round(standby), signal);

    const cut = (bytes: number): unknown => bytes > MIB && Promise.reject(new Error("cut"));
    await t.throwsAsync(copy(pair, point, common, cut), { message: "cut" });
    await t.throwsAsync(copy(pair, point, wrong), { message: /arrived with other files/ });
    t.is((await standby.list()).length, 2);
    for (const { file } of pair) await shellIn(file.mountPoint, 'test -z "$(ls transfer)"');

    const disturb = async (): Promise<void> => {
      await home.round(standby);
      await home.points.store.remove(home.id, [point.id, common.id], signal);
    };
    let disturbed: Promise<void> | undefined;
    await copy(pair, point, common, (bytes) => bytes > MIB && (disturbed ??= disturb()));
    t.is(await filesOf(standby, point), expected);

    await copy([standby, home], point, undefined);
    await copy([home, standby], point, undefined);
    t.is(await filesOf(home, point), expected);
    t.is((await standby.list()).length, 3);
    await t.notThrowsAsync(copy(pair, await home.add("", 3), undefined));
  },
);

rigTest(
  "point copies: awkward files arrive in a partial point, and in copies of that",
  async (t) => {
    await needPython();
    const create = (): Promise<PointPool> => PointPool.create(t);
    const [home, standby, next] = [await create(), await create(), await create()];
    const cwd = join(await home.addVolume(), "../../files/data");
    await mkdir(cwd, { recursive: true });
    const filesIn = ({ id, points }: PointPool, pointId: string) =>
      run(["python3", "-c", DESCRIBE], {
        cwd: join(points.store.directoryOf(id, pointId), "files/data"),
      });
    let baseId = "";

    for (const change of [
      AWKWARD_FILES,
      "echo tail >> dir/random && mv dir outer && ln hard second",
    ]) {
      await run(["sh", "-ec", change], { cwd });
      const point = await home.add();
      const send = (from: PointPool, to: PointPool, ...names: string[]): Promise<void> => {
        const transfer = { point, baseId, names };
        const stream = from.points.store.send(from.id, transfer, signal);
        return to.points.store.receive(to.id, transfer, stream, signal);
      };
      await send(home, standby, "db");
      await send(home, standby, "db", "files");
      await send(standby, next, "db", "files");
      baseId = point.id;

      for (const pool of [standby, next])
        t.is(await filesIn(pool, point.id), await filesIn(home, point.id), change);
      t.true(await isReadOnly(standby.points.store.directoryOf(standby.id, point.id)));
    }
  },
);

for (const [kind, mib] of Object.entries({ "is given up": 120, "takes 60 % of the budget": 60 }))
  rigTest(`point copies: one that ${kind} displaces none of the target's points`, async (t) => {
    const budgetBytes = 100 * MIB;
    const [source, target] = [await PointPool.create(t), await PointPool.create(t)];
    const data = await source.addVolume();
    const rewrite = `head -c ${mib}M /dev/urandom > table`;
    const earlier = await shellIn(data, rewrite).then(() => source.add());
    await shellIn(data, rewrite);
    const own: Point[] = [];
    for (const at of [1, 2, 3])
      own.push(await shellIn(data, overwrite(at)).then(() => commonPoint(source, target)));
    await target.trim(budgetBytes);

    const isCopied = await copy([source, target], earlier, own[0], async (bytes) => {
      if (bytes <= budgetBytes) return;
      await run(["sync", "-f", target.file.mountPoint]);
      await target.trim(budgetBytes);
      throw new Error("it does not fit");
    }).then(Boolean, () => false);
    await target.trim(budgetBytes);

    t.is(isCopied, mib * MIB < budgetBytes);
    t.deepEqual(
      (await target.list()).map(({ id }) => id),
      (isCopied ? [earlier, ...own] : own).map(({ id }) => id),
    );
  });
