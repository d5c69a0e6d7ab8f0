// Recognizes the exec plugins of EKS, GKE and AKS, and gets their tokens without running them.
// An ignored argument could sign the bot in as somebody else. The libraries' default chains are not used, because they
// run programs.
import { basename } from "node:path";
import type { Clock } from "../../../core/ports/clock.ts";
import { azureTokens, detectAzureLogin, eksTokens, googleTokens, type TokenSource } from "../../cloud/index.ts";
import type { NamedPlugin } from "./named-plugin.ts";
import { NotBuiltIn, readOptions } from "./plugin-options.ts";

export type Cloud = "eks" | "gke" | "aks";

export interface BuiltInSignIn {
  readonly cloud: Cloud;
  /** Makes no call yet. Throws `NotBuiltIn` if the plugin signs a person in, and the bot has no identity of its own. */
  open(clock: Pick<Clock, "now">): TokenSource;
}

/** Returns null for any other plugin. Throws `NotBuiltIn` for a cloud's plugin with an unknown option. */
export function findBuiltInSignIn(plugin: NamedPlugin): BuiltInSignIn | null {
  const program = basename(plugin.name).replace(/\.exe$/, "");
  const has = (arg: string): boolean => plugin.args.some((given) => given.split("=")[0] === arg);
  if (program === "aws" && has("eks") && has("get-token")) return awsCli(plugin);
  if (program === "aws-iam-authenticator" && has("token")) return awsAuthenticator(plugin);
  if (program === "gke-gcloud-auth-plugin") return gkeSignIn(plugin);
  // The plugin for OpenID Connect has the same name and subcommand.
  if (program === "kubelogin" && has("get-token") && has("--server-id")) return aksSignIn(plugin);
  return null;
}

const awsVariables = [
  ...["AWS_PROFILE", "AWS_REGION", "AWS_DEFAULT_REGION", "AWS_STS_REGIONAL_ENDPOINTS"],
  ...["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"],
  ...["AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"],
];

function awsCli(plugin: NamedPlugin): BuiltInSignIn {
  const { output = "json", ...identity } = readOptions(plugin, {
    words: ["eks", "get-token"],
    options: {
      cluster: ["--cluster-name", "--cluster-id"],
      region: ["--region"],
      profile: ["--profile"],
      // `aws eks update-kubeconfig` writes the short form.
      roleArn: ["--role-arn", "--role"],
      output: ["--output"],
    },
    variables: awsVariables,
  });
  if (output !== "json") throw new NotBuiltIn("an --output other than json");
  return eksSignIn(plugin, identity);
}

function awsAuthenticator(plugin: NamedPlugin): BuiltInSignIn {
  const options = {
    cluster: ["-i", "--cluster-id"],
    region: ["--region"],
    roleArn: ["-r", "--role"],
    sessionName: ["-s", "--session-name"],
    externalId: ["-e", "--external-id"],
  };
  return eksSignIn(plugin, readOptions(plugin, { words: ["token"], options, variables: awsVariables }));
}

function eksSignIn({ env }: NamedPlugin, { cluster, ...identity }: Partial<Record<string, string>>): BuiltInSignIn {
  if (cluster === undefined) throw new NotBuiltIn("a call without the cluster's name");
  if ((env.AWS_STS_REGIONAL_ENDPOINTS ?? "regional") !== "regional")
    throw new NotBuiltIn("an AWS_STS_REGIONAL_ENDPOINTS other than regional");
  // The AWS CLI's session name, which a role's trust policy or a binding may name.
  const settings = { sessionName: "EKSGetTokenAuth", ...identity, cluster };
  return { cloud: "eks", open: (clock) => eksTokens({ ...settings, env: { ...process.env, ...env } }, clock) };
}

function gkeSignIn(plugin: NamedPlugin): BuiltInSignIn {
  readOptions(plugin, { words: [], options: {}, flags: ["--use_application_default_credentials"], variables: [] });
  // Without the second scope, the cluster sees a number in place of the account's address.
  const scopes = ["cloud-platform", "userinfo.email"].map((name) => `https://www.googleapis.com/auth/${name}`);
  return { cloud: "gke", open: (clock) => googleTokens({ scopes }, clock) };
}

const authorities = new Map([
  ["azurepubliccloud", "https://login.microsoftonline.com"],
  ["azureusgovernmentcloud", "https://login.microsoftonline.us"],
  ["azurechinacloud", "https://login.chinacloudapi.cn"],
]);

/** A value is null if kubelogin would sign in a person. The bot's own identity is used instead. */
const azureLogins = new Map([
  ["workloadidentity", "workload-identity"],
  ["spn", "service-principal"],
  ["msi", "managed-identity"],
  ["devicecode", null],
  ["interactive", null],
  ["azurecli", null],
  ["azd", null],
] as const) as ReadonlyMap<string, "workload-identity" | "service-principal" | "managed-identity" | null>;

/** The same in every tenant and every Azure cloud. */
const aksServerId = "6dae42f8-4368-4678-94ff-3960e28e3630";

const withoutSlash = (url: string): string => url.replace(/\/$/, "");

function aksSignIn(plugin: NamedPlugin): BuiltInSignIn {
  const flags = readOptions(plugin, {
    words: ["get-token"],
    options: {
      login: ["--login", "-l"],
      server: ["--server-id"],
      client: ["--client-id"],
      secret: ["--client-secret"],
      tenant: ["--tenant-id", "-t"],
      environment: ["--environment", "-e"],
      authority: ["--authority-host"],
      tokenFile: ["--federated-token-file"],
    },
    variables: [
      ...["AZURE_TENANT_ID", "AZURE_CLIENT_ID", "AZURE_CLIENT_SECRET", "AZURE_FEDERATED_TOKEN_FILE"],
      ...["AZURE_AUTHORITY_HOST", "AAD_SERVICE_PRINCIPAL_CLIENT_ID", "AAD_SERVICE_PRINCIPAL_CLIENT_SECRET"],
    ],
  });
  const { login: method = "devicecode", environment = "AzurePublicCloud" } = flags;
  const [requestedLogin, authority] = [azureLogins.get(method), authorities.get(environment.toLowerCase())];
  if (requestedLogin === undefined) throw new NotBuiltIn(`--login ${method}`);
  if (authority === undefined) throw new NotBuiltIn(`--environment ${environment}`);
  // Nobody approves a kubeconfig, so it must not choose who gets the bot's secret, or what the token is good for.
  if (flags.server !== aksServerId) throw new NotBuiltIn("a --server-id other than that of AKS");
  const knownHosts = [...authorities.values(), process.env.AZURE_AUTHORITY_HOST ?? authority].map(withoutSlash);
  if (
    [flags.authority, plugin.env.AZURE_AUTHORITY_HOST].some((host) => host && !knownHosts.includes(withoutSlash(host)))
  )
    throw new NotBuiltIn("an authority host that is neither Azure's nor the bot's own AZURE_AUTHORITY_HOST");
  const open = (clock: Pick<Clock, "now">): TokenSource => {
    // As in kubelogin, variables win over options.
    const variables = { ...process.env, ...plugin.env };
    const env = {
      AZURE_TENANT_ID: variables.AZURE_TENANT_ID || flags.tenant,
      // In a person's login, --client-id is kubelogin's own application.
      AZURE_CLIENT_ID:
        variables.AZURE_CLIENT_ID || variables.AAD_SERVICE_PRINCIPAL_CLIENT_ID || (requestedLogin ? flags.client : ""),
      AZURE_CLIENT_SECRET:
        variables.AZURE_CLIENT_SECRET || variables.AAD_SERVICE_PRINCIPAL_CLIENT_SECRET || flags.secret,
      AZURE_CLIENT_CERTIFICATE_PATH: variables.AZURE_CLIENT_CERTIFICATE_PATH,
      AZURE_FEDERATED_TOKEN_FILE: variables.AZURE_FEDERATED_TOKEN_FILE || flags.tokenFile,
      AZURE_AUTHORITY_HOST: variables.AZURE_AUTHORITY_HOST || flags.authority || authority,
    };
    const login = requestedLogin ?? detectAzureLogin(env);
    if (login === null)
      throw new NotBuiltIn(`--login ${method} without a workload identity or AZURE_CLIENT_SECRET of the bot's own`);
    return azureTokens({ scope: `${flags.server}/.default`, login, env }, clock);
  };
  return { cloud: "aks", open };
}
