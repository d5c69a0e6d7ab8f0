// Re-exports the used parts of the AWS credential providers.
// In the bundle, `import()` of a CommonJS package has no named exports, so this file is loaded lazily instead.
export {
  fromHttp,
  fromIni,
  fromInstanceMetadata,
  fromTemporaryCredentials,
  fromTokenFile,
} from "@aws-sdk/credential-providers";
export { parseKnownFiles } from "@smithy/core/config";
