// Defines an outside system whose servers are databases. It has a protocol and logins of its own.

import type { Database } from "../../core/ports/databases.ts";
import type { Lookup } from "../../core/secrets/own-secret-places.ts";
import type { AnySystem, ConfiguredServer } from "./define.ts";

interface OpenedDatabase {
  readonly port: unknown;
  readonly database: Database;
  /** Why it is never asked. */
  readonly withheld?: string;
  readonly close: () => Promise<void>;
}

export interface DatabaseSystem extends Omit<AnySystem, "open"> {
  /** Makes no call. `lookUpSecret` also finds the bot's own secrets: the system must refuse them itself. */
  openDatabase(configured: ConfiguredServer<unknown>, lookUpSecret: Lookup): OpenedDatabase;
}

export const isDatabaseSystem = (system: object): system is DatabaseSystem => "openDatabase" in system;
