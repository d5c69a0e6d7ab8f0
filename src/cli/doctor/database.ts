// Checks the PostgreSQL database: its version, encryption, durability and clock.

import { errorMessage } from "../../core/text/error-message.ts";
import { type DatabaseInfo, inspectDatabase } from "../../store/postgres/inspect.ts";
import type { NamedDatabase } from "../database.ts";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";

const topic = "database";

export const checkDatabase: Check = async ({ database }) => {
  if (database === null) return [];
  const { where } = database.settings.address;
  let info: DatabaseInfo;
  try {
    info = await inspectDatabase(database);
  } catch (error) {
    const message = errorMessage(error);
    return [fail(topic, message, "Fix this, then run countersign doctor again.")];
  }
  if (info.refusal !== null) return [fail(topic, info.refusal, "Change this database, or use another one.")];
  const version = `${Math.floor(info.version / 10_000)}.${info.version % 10_000}`;
  return [
    ok(topic, `${where} is PostgreSQL ${version}.`),
    checkEncryption(database),
    ...checkDurability(info),
    checkClock(info),
  ];
};

function checkEncryption({ settings: { address } }: NamedDatabase): Finding {
  const title = "database connection";
  const { tls, host } = address;
  if (tls === null)
    return /^(localhost|127\.|::1|\/)/.test(host)
      ? ok(title, "The database is on this machine.")
      : warn(
          title,
          "The connection is not encrypted (sslmode=disable).",
          "Use sslmode=verify-full unless the network is trusted.",
        );
  if (tls.rejectUnauthorized === false)
    return warn(
      title,
      "The connection is encrypted, but the server's certificate is not checked.",
      "Use sslmode=verify-full.",
    );
  return ok(title, "The connection is encrypted, and the server's certificate is checked.");
}

function checkDurability({ fsync, synchronousStandbys }: DatabaseInfo): readonly Finding[] {
  const title = "database durability";
  if (!fsync)
    return [fail(title, "fsync is off: a crash of the database's machine loses committed data.", "Set fsync = on.")];
  if (synchronousStandbys === "")
    return [
      warn(
        title,
        "There is no synchronous standby: a failover may lose the last commits.",
        "Set synchronous_standby_names. Without it, the bot refuses changes after a failover that lost data, until a person accepts it.",
      ),
    ];
  return [ok(title, `Commits wait for the standbys ${synchronousStandbys}.`)];
}

const maxSkewMs = 5_000;

function checkClock({ aheadMs }: DatabaseInfo): Finding {
  const title = "clock against the database";
  const seconds = Math.round(Math.abs(aheadMs) / 1_000);
  if (Math.abs(aheadMs) <= maxSkewMs) return ok(title, `The difference is under ${seconds + 1} s.`);
  return fail(
    title,
    `This machine is ${seconds} s ${aheadMs > 0 ? "ahead of" : "behind"} the database: all changes are refused.`,
    "Sync both clocks by NTP: timedatectl set-ntp true",
  );
}
