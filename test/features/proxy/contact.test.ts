import test from "ava";
import { hasRefusedContact } from "../../../src/model/proxy/settings.ts";

test("hasRefusedContact: an example address is withheld only from Let's Encrypt", (t) => {
  const example = { "skein.proxy.email": "ops@Example.org" };

  t.true(hasRefusedContact(example));
  t.false(hasRefusedContact({ ...example, "skein.proxy.acme-directory": "https://ca.test/dir" }));
  t.false(hasRefusedContact({ "skein.proxy.email": "ops@myexample.org" }));
});
