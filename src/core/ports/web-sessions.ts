// The store's port for what the web page keeps for a browser, and for a dry run's manifest.
// All of it is encrypted, expires, and is in no backup.

import type { Json } from "../json/json.ts";

export interface WebSessionReads {
  /** Null if there is none, if it has expired, or if the key can't decrypt it. */
  get(id: string): Promise<Json | null>;
}

export interface WebSessionWrites extends WebSessionReads {
  /** Replaces the row with the same id, and deletes the rows that have expired. */
  put(id: string, value: Json, expiresAt: number): Promise<void>;
  remove(id: string): Promise<void>;
  removeAll(): Promise<void>;
}

/** For a cookie of somebody who is not known yet, so that strangers cause no write. Every replica has the key. */
export interface CookieCipher {
  encrypt(text: string): string;
  /** Null unless this bot encrypted it. */
  decrypt(cookie: string): string | null;
}
