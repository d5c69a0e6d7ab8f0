// The operator for SQL statements on Snowflake. Source: its SQL API, version 2.
import { textAt } from "../../../core/json/json.ts";
import { buildSpecSchema, defineAdapter } from "../common/define.ts";
import { createCaller, fixedToken } from "../common/platform.ts";
import { isFirstSet, type ReadVariable, readNetwork, readOrigin, requiredVariable } from "../common/variables.ts";
import { keyPair } from "./key-pair.ts";
import { start } from "./start.ts";
import { statementPath, title } from "./statements.ts";
import { readStatus } from "./status.ts";

const nameSchema = (label: string) => ({
  title: label,
  description: `The ${label.toLowerCase()} as SHOW prints it, usually in capitals. Default: that of the operator's user.`,
  type: "string",
  minLength: 1,
  maxLength: 255,
});

export const snowflake = defineAdapter({
  name: "snowflake",
  title,
  type: "statement",
  specSchema: buildSpecSchema("SQL statement", ["statement"], {
    statement: {
      title: "Statement",
      description: "The SQL to run. Write ? for each value in bindings. Put no secret here.",
      type: "string",
      minLength: 1,
      maxLength: 100_000,
    },
    warehouse: nameSchema("Warehouse"),
    database: nameSchema("Database"),
    schema: nameSchema("Schema"),
    role: nameSchema("Role"),
    bindings: {
      title: "Values",
      description: "A text for each ? in the statement, in order.",
      type: "array",
      items: { type: "string" },
      maxItems: 100,
    },
    statementCount: {
      title: "Number of statements",
      description: "How many statements there are, separated by semicolons. Default: 1.",
      type: "integer",
      minimum: 1,
      maximum: 20,
    },
    timeoutSeconds: {
      title: "Timeout in seconds",
      description: "Snowflake cancels the statement after this time. Default: its STATEMENT_TIMEOUT_IN_SECONDS.",
      type: "integer",
      minimum: 1,
      maximum: 604_800,
    },
  }),
  variables: {
    SNOWFLAKE_ACCOUNT: "The account identifier, such as myorg-myaccount or xy12345.eu-central-1",
    SNOWFLAKE_USER: "The user's login name, for a key pair.",
    SNOWFLAKE_PRIVATE_KEY: "The user's RSA private key (PEM).",
    SNOWFLAKE_PRIVATE_KEY_PASSPHRASE: "Optional. The passphrase of an encrypted key.",
    SNOWFLAKE_TOKEN: "A programmatic access token, in place of the user and the key.",
    SNOWFLAKE_URL: "Optional. Default: https://ACCOUNT.snowflakecomputing.com",
  },
  runs(env, now) {
    const ask = createCaller({ ...readNetwork(env), title, ...readAccount(env, now) });
    return {
      start: (spec, call) => start({ ask, signal: call.signal }, spec, call),
      look: (handle, { signal }) => readStatus({ ask, signal }, handle),
      cancel: (handle, { signal }) =>
        ask({ method: "POST", path: `${statementPath(textAt(handle, "queryId"))}/cancel`, body: {}, signal }),
    };
  },
});

function readAccount(env: ReadVariable, now: () => number) {
  const expected = "the account identifier, such as myorg-myaccount, not its address";
  const account = requiredVariable(env, "SNOWFLAKE_ACCOUNT", expected, /^(?!.*snowflakecomputing)[a-z0-9][\w.-]*$/i);
  const origin = readOrigin(env, "SNOWFLAKE_URL", `${account.replaceAll("_", "-")}.snowflakecomputing.com`);
  const hasKey = isFirstSet(env, "SNOWFLAKE_PRIVATE_KEY", "SNOWFLAKE_TOKEN");
  return {
    base: `${origin}/api/v2`,
    headers: { "x-snowflake-authorization-token-type": hasKey ? "KEYPAIR_JWT" : "PROGRAMMATIC_ACCESS_TOKEN" },
    signIn: hasKey
      ? keyPair(env, account, now)
      : fixedToken(requiredVariable(env, "SNOWFLAKE_TOKEN", "a programmatic access token")),
  };
}
