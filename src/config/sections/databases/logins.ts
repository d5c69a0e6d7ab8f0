// Defines a database's logins, and where each gets its password.

import * as s from "../../../core/config/settings.ts";
import { textAt } from "../../../core/json/json.ts";
import { checkThat, exactlyOne, listKeys } from "../../checks.ts";

export const passwordKeys = ["passwordEnv", "passwordFile", "auth"];

const matching = (pattern: string) => s.kind<string>({ type: "string", pattern });

const auth = s.object(
  "A token of the bot's cloud identity, in place of a password.",
  [],
  {
    aws: s.object("IAM authentication of RDS and Aurora.", ["region"], {
      region: matching("^[a-z]+(-[a-z]+)+-[0-9]+$")("The database's region.", { examples: ["eu-west-1"] }),
      roleArn: matching("^arn:[a-z-]+:iam::[0-9]{12}:role/[!-~]{1,512}$")("A role to assume first.", {
        examples: ["arn:aws:iam::111122223333:role/shop-reader"],
      }),
    }),
    google: s.object("IAM authentication of Cloud SQL. Write `{}`.", [], {}),
    azure: s.object("Microsoft Entra ID, for Azure Database for PostgreSQL. Write `{}`.", [], {}),
  },
  { check: exactlyOne("“auth”", ["aws", "google", "azure"]) },
);

const login = (description: string) =>
  s.object(
    description,
    ["user"],
    {
      user: matching("^[^\\x00-\\x1f]{1,63}$")("Its role in PostgreSQL.", { examples: ["countersign_shop_read"] }),
      passwordEnv: s.variable("The environment variable with its password."),
      passwordFile: s.file("A file with its password. It is read for each connection, so it may rotate."),
      auth,
    },
    {
      check: checkThat(
        (written) => listKeys(written, passwordKeys).length < 2,
        "Keep one of passwordEnv, passwordFile and auth.",
      ),
    },
  );

export const logins = s.object(
  "What has no login is off. Give each a role of its own.",
  [],
  {
    monitor: login("It reads the server's statistics, and cancels sessions."),
    read: login("It runs approved reads, and must not be able to write."),
    write: login("It runs approved writes."),
  },
  {
    minProperties: 1,
    check: checkThat(
      (written) =>
        textAt(written, "read", "user") === "" || textAt(written, "read", "user") !== textAt(written, "write", "user"),
      "“read” and “write” have the same user. Give “read” a role that can't write.",
    ),
  },
);
