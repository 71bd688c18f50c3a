import { DataKeys, RAFT_LOG } from "../../src/node/state/data-keys.ts";
import type { KeyVault } from "../../src/node/state/key-vault.ts";
import type { ValueCipher } from "../../src/system/storage/value-cipher.ts";

export class LogKeys {
  readonly #keys: DataKeys;

  private constructor(keys: DataKeys) {
    this.#keys = keys;
  }

  static async open(
    path: string,
    vault: KeyVault,
    create: boolean,
    randomBytes: (count: number) => Uint8Array,
  ): Promise<LogKeys> {
    return new LogKeys(await DataKeys.open({ path, store: RAFT_LOG, vault, randomBytes }, create));
  }

  get hasOlder(): boolean {
    return this.#keys.hasOlder;
  }

  active(): ValueCipher {
    return this.#keys.active();
  }

  byId(keyId: number): ValueCipher | undefined {
    return this.#keys.byId(keyId);
  }

  rotate(): Promise<void> {
    return this.#keys.rotate();
  }

  forgetOlder(): Promise<void> {
    return this.#keys.forgetOlder();
  }

  rewrite(): Promise<void> {
    return this.#keys.rewrite();
  }
}
