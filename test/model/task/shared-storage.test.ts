import test from "ava";
import {
  Mount_Type,
  makeContainerSpec,
  makeMount,
  makeTaskSpec,
  type Mount,
  type TaskSpec,
} from "../../../src/model/generated/types.ts";
import { sharedStorageOf, writesStorage } from "../../../src/model/task/shared-storage.ts";

const { BIND, VOLUME, TMPFS } = Mount_Type;

function mounting(...mounts: readonly Partial<Mount>[]): TaskSpec {
  return makeTaskSpec({ container: makeContainerSpec({ mounts: mounts.map(makeMount) }) });
}

test("writesStorage: only writable volumes and bind mounts count", (t) => {
  t.true(writesStorage(mounting({ type: VOLUME, source: "data" })));
  t.true(writesStorage(mounting({ type: VOLUME })));
  t.true(writesStorage(mounting({ type: BIND, source: "/srv" })));
  t.false(writesStorage(mounting({ type: BIND, source: "/srv", readonly: true }, { type: TMPFS })));
  t.false(writesStorage(undefined));
});

test("sharedStorageOf: spellings of a path are equal; sockets and anonymous volumes are left out", (t) => {
  const spec = mounting(
    { type: VOLUME, source: "data" },
    { type: VOLUME },
    { type: BIND, source: "/srv//./db/" },
    { type: BIND, source: "/run/docker.sock" },
  );
  t.deepEqual(sharedStorageOf(spec), ["volume data", "path /srv/db"]);
});
