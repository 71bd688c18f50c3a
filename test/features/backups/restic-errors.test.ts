import test from "ava";
import { ResticErrors } from "../../../src/features/backups/node/restic/restic-errors.ts";
import { makeRepositoryAccess } from "../../../src/model/generated/types.ts";

const ACCESS = makeRepositoryAccess({ url: "sftp:backup@box.invalid:/store", password: "key" });

test("ResticErrors: many lines before it do not hide the cause", (t) => {
  const errors = new ResticErrors(ACCESS, {});
  for (let line = 0; line < 9; line++) errors.add(`subprocess ssh: notice ${line}`);
  errors.add("subprocess ssh: backup@box.invalid: Permission denied (publickey).");
  errors.add("Fatal: unable to open repository");

  t.throws(() => errors.check(1), { message: /notice 0.*Permission denied.*unable to open/ });
});

test("ResticErrors: status 3 is a success only where files may vanish", (t) => {
  t.notThrows(() => new ResticErrors(ACCESS, { mayMissFiles: true }).check(3));
  t.throws(() => new ResticErrors(ACCESS, {}).check(3));
});
