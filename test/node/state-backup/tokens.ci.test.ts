import test from "ava";
import { hashOfSecret } from "../../../src/api/access/bearer.ts";
import { parseToken } from "../../../src/model/access/api-token.ts";
import { tokenAccess } from "../../../src/node/config/token-access.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { TokensService } from "../../../src/wire/generated/services.ts";
import { createToken, openRoleScene } from "../../api/access/scene.ts";
import { Machine, never } from "../machines.ts";
import { backUp, restore } from "./support.ts";

test("restore: API tokens keep their stacks and their CA, and a revoked one stays revoked", async (t) => {
  const { admin, machine } = await openRoleScene(t);
  const kept = await createToken(admin, { Name: "kept", Stacks: ["shop"] });
  const revoked = await createToken(admin, { Name: "revoked", Role: "admin" });
  await admin("DELETE /skein/tokens/revoked");
  const [, copy] = (await Machine.boot(t, 2)) as [Machine, Machine];

  const report = await restore(copy, await backUp(machine));

  t.deepEqual(report.Tokens, ["kept"]);
  const rootOf = (each: Machine): Promise<unknown> =>
    each.control(TokensService.Root, { rotate: false });
  t.deepEqual(await rootOf(copy), await rootOf(machine));
  const check = (token: string): Promise<object> => {
    const { name, secret } = parseToken(token)!;
    return tokenAccess(copy.daemon, realClock, [])
      .checker()
      .check(name, hashOfSecret(secret), never);
  };
  t.like(await check(kept), { role: "deployer", stacks: ["shop"] });
  await t.throwsAsync(check(revoked), { message: /was revoked/ });
});
