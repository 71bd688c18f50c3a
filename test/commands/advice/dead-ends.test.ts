import test from "ava";
import { skein } from "../../cli/run-in-process.ts";

for (const [line, answer] of [
  ["restore db --at 14:02", /\n {2}skein volume restore db --at "14:02"\n/],
  ["backup now", /\n {2}skein backup run\n/],
  ["ssh host1", /\n {2}ssh root@HOST\n {2}skein exec /],
  ["undo", /skein rollback --data\n {2}skein volume restore /],
  ["volume undo", /:\n {2}skein volume restore /],
  ["snapshot", /skein volume history VOLUME\n {2}skein backup run/],
  ["reboot host2", /Did you mean:\n {2}skein node reboot\n$/],
  ["promote", /:\n {2}skein service promote\n {2}skein node promote\n$/],
  ["proxy renew", /:\n {2}skein proxy cert renew\n$/],
  ["node undrain", /skein node update --availability active NODE/],
  ["dashboard", /skein board/],
  ["validate", /skein compose config --quiet/],
  ["prune", /skein volume rm --leftovers/],
  ["secret set", /:\n {2}skein secret create NAME FILE\n$/],
  ["update", /To change a service/],
  ["status shop", /skein explain NAME/],
  ["status -w", /skein top/],
  ["logs --until 5m", /Add --timestamps/],
  ["service logs --until 5m web", /Add --timestamps/],
  ["x-skein", /skein help x-skein/],
  ["docs", /skein help x-skein/],
] as const) {
  test(`a newcomer's guess: "${line}" leads to a command, and sends no request`, async (t) => {
    const { code, stderr, daemon } = await skein(line.split(" "));

    t.not(code, 0);
    t.regex(stderr, answer);
    t.deepEqual(daemon.requests, []);
  });
}
