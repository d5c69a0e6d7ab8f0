// Gets AWS credentials from the first source that is set up, in the order of the AWS CLI.
import { Readable } from "node:stream";
import type { Clock } from "../../core/ports/clock.ts";
import { type Calls, obtainCredential, renewEarlyMs, type Source } from "./attempt.ts";
import { CredentialError, createRenewingCache, type RenewingCache } from "./renewing.ts";

export interface AwsIdentity {
  readonly region: string;
  /** A role to assume with the credentials that are found. */
  readonly roleArn?: string;
  /** The session name for `roleArn`. It defaults to countersign. */
  readonly sessionName?: string;
  readonly externalId?: string;
  /** Like `aws --profile`. If it is set, the keys and the web identity in the environment are not used. */
  readonly profile?: string;
  /** Defaults to the process's environment. */
  readonly env?: NodeJS.ProcessEnv;
}

export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
}

type Profiles = Readonly<Record<string, Readonly<Record<string, string | undefined>> | undefined>>;
type Library = typeof import("./libraries/aws.ts");
type ClientConfig = ReturnType<typeof clientConfig>;

interface AwsSource extends Source {
  obtain(library: Library, clientConfig: ClientConfig): Promise<AwsCredentials>;
}

/** Keys in a file have no expiry, but somebody may replace them. */
const rereadMs = 15 * 60_000;

export function awsCredentials(identity: AwsIdentity, clock: Pick<Clock, "now">): RenewingCache<AwsCredentials> {
  const obtain = async () => {
    const value = await assumeRole(identity, await baseCredentials(identity));
    return { value, expiresAt: value.expiration?.getTime() ?? clock.now() + rereadMs };
  };
  return createRenewingCache(obtain, clock, renewEarlyMs);
}

/** The region as the AWS CLI finds it without `--region`; null if there is none. */
export async function defaultRegion({
  profile,
  env = process.env,
}: Omit<AwsIdentity, "region">): Promise<string | null> {
  const envRegion = env.AWS_REGION || env.AWS_DEFAULT_REGION;
  return envRegion || (await readProfiles(env))[profile ?? (env.AWS_PROFILE || "default")]?.region || null;
}

async function baseCredentials({ region, profile, env = process.env }: AwsIdentity): Promise<AwsCredentials> {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_SESSION_TOKEN: token } = env;
  if (profile === undefined && (accessKeyId || secretAccessKey)) {
    if (accessKeyId && secretAccessKey)
      return { accessKeyId, secretAccessKey, ...(token ? { sessionToken: token } : {}) };
    throw new CredentialError("only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY is set. Set both, or neither");
  }
  const source = chooseSource(await readProfiles(env), profile, env);
  const library = await import("./libraries/aws.ts");
  return await obtainCredential(source, (calls) => source.obtain(library, clientConfig(region, calls)));
}

function chooseSource(profiles: Profiles, explicit: string | undefined, env: NodeJS.ProcessEnv): AwsSource {
  const chosenName = explicit ?? (env.AWS_PROFILE || undefined);
  const name = chosenName ?? "default";
  const profile = profiles[name];
  if (chosenName !== undefined && profile === undefined)
    throw new CredentialError(
      `there is no AWS profile ${chosenName} on this machine. Create it, or remove AWS_PROFILE or --profile to use the pod's role`,
    );
  const { AWS_WEB_IDENTITY_TOKEN_FILE: webIdentityTokenFile, AWS_ROLE_ARN: roleArn } = env;
  if (explicit === undefined && profile?.role_arn === undefined && webIdentityTokenFile && roleArn) {
    const roleSessionName = env.AWS_ROLE_SESSION_NAME || "countersign";
    return {
      what: `AWS for the role ${roleArn} (IRSA)`,
      advice: "Check that the role's trust policy names the cluster's OIDC provider and the bot's service account",
      obtain: ({ fromTokenFile }, clientConfig) =>
        fromTokenFile({ webIdentityTokenFile, roleArn, roleSessionName, clientConfig })(),
    };
  }
  if (Object.keys(profile ?? {}).some((key) => credentialKeys.test(key))) return profileSource(profiles, name, env);
  if (env.AWS_CONTAINER_CREDENTIALS_FULL_URI || env.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)
    return {
      what: "the EKS Pod Identity agent or the ECS task role",
      advice: "Check that the agent runs, and that the bot's service account has a pod identity association",
      obtain: ({ fromHttp }) => fromHttp({ maxRetries: 1, timeout: 3_000 })(),
    };
  if (isMetadataOff(env)) throw new CredentialError(`no AWS credentials are set up. ${setupAdvice}`);
  return {
    what: "the EC2 metadata service, and no other AWS credentials are set up",
    advice: setupAdvice,
    obtain: ({ fromInstanceMetadata }) => fromInstanceMetadata({ timeout: 1_000, maxRetries: 0 })(),
  };
}

const credentialKeys = /^(aws_access_key_id|role_arn|credential_process|sso_session|sso_start_url|login_session)$/;
const setupAdvice =
  "In a pod, give the service account a role by IRSA or Pod Identity. Elsewhere, set AWS_PROFILE, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

const isMetadataOff = (env: NodeJS.ProcessEnv): boolean => env.AWS_EC2_METADATA_DISABLED?.toLowerCase() === "true";

function profileSource(profiles: Profiles, name: string, env: NodeJS.ProcessEnv): AwsSource {
  const chain = new Set([name]);
  for (const profileName of chain) {
    const profile = profiles[profileName] ?? {};
    // The library would run it in a shell, with all of the bot's secrets in its environment.
    if (profile.credential_process !== undefined)
      throw new CredentialError(
        `the AWS profile ${profileName} has credential_process, a program that the bot does not run. Export its keys first: eval "$(aws configure export-credentials --profile ${name} --format env)"`,
      );
    if (profile.credential_source === "Ec2InstanceMetadata" && isMetadataOff(env))
      throw new CredentialError(
        `the AWS profile ${profileName} needs the metadata service, but AWS_EC2_METADATA_DISABLED is set`,
      );
    if (profile.source_profile !== undefined) chain.add(profile.source_profile);
  }
  const isSso = [...chain].some((profileName) =>
    Object.keys(profiles[profileName] ?? {}).some((key) => key.startsWith("sso_")),
  );
  return {
    what: `the AWS profile ${name}`,
    advice: isSso ? `Run: aws sso login --profile ${name}` : `Try: aws sts get-caller-identity --profile ${name}`,
    // It takes the files from the cache that `readProfiles` has just filled, so it sees what was checked above.
    obtain: ({ fromIni }, clientConfig) =>
      fromIni({
        profile: name,
        ...profileFiles(env),
        clientConfig: { requestHandler: clientConfig.requestHandler },
        parentClientConfig: clientConfig,
      })(),
  };
}

async function assumeRole(identity: AwsIdentity, masterCredentials: AwsCredentials): Promise<AwsCredentials> {
  const { region, roleArn, sessionName = "countersign", externalId } = identity;
  if (roleArn === undefined) return masterCredentials;
  const { fromTemporaryCredentials } = await import("./libraries/aws.ts");
  const params = { RoleArn: roleArn, RoleSessionName: sessionName, ExternalId: externalId };
  const advice = "Check that its trust policy names the bot's own role, and that this role may call sts:AssumeRole";
  return await obtainCredential({ what: `AWS for the role ${roleArn}`, advice }, (calls) =>
    fromTemporaryCredentials({ params, masterCredentials, clientConfig: clientConfig(region, calls) })(),
  );
}

async function readProfiles(env: NodeJS.ProcessEnv): Promise<Profiles> {
  const { parseKnownFiles } = await import("./libraries/aws.ts");
  return await parseKnownFiles({ ...profileFiles(env), ignoreCache: true });
}

function profileFiles(env: NodeJS.ProcessEnv): { readonly filepath?: string; readonly configFilepath?: string } {
  const { AWS_SHARED_CREDENTIALS_FILE: filepath, AWS_CONFIG_FILE: configFilepath } = env;
  return { ...(filepath ? { filepath } : {}), ...(configFilepath ? { configFilepath } : {}) };
}

interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number;
  readonly path: string;
  readonly query?: Record<string, string>;
  readonly headers: Record<string, string>;
  readonly body?: string | Uint8Array;
}

/** Replaces the SDK's own HTTP client, which supports no proxy. */
function clientConfig(region: string, calls: Calls) {
  const handle = async ({ method, protocol, hostname, port, path, query, headers, body = "" }: SdkRequest) => {
    const url = new URL(`${protocol}//${hostname}${port === undefined ? "" : `:${port}`}${path}`);
    url.search = Object.entries(query ?? {})
      .map((pair) => pair.map(encodeURIComponent).join("="))
      .join("&");
    const answer = await calls.toTokenEndpoint({ method, url, headers, body: Buffer.from(body).toString() });
    const stream = Readable.from([Buffer.from(answer.text)]);
    return { response: { statusCode: answer.status, headers: { ...answer.headers }, body: stream } };
  };
  return { region, maxAttempts: 2, requestHandler: { handle } };
}
