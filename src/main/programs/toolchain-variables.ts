/** The variables that a submission gets when it is graded. Any other may hold a secret of the teacher. */

/** Names are exact, because a prefix such as `CARGO_` or `CONDA_` would also match a token. */
const NAMES = {
  system: `PATH HOME USER LOGNAME SHELL TMPDIR TMP TEMP TZ LANG LANGUAGE LC_ALL LC_COLLATE LC_CTYPE LC_MESSAGES LC_NUMERIC
    XDG_CACHE_HOME XDG_CONFIG_HOME XDG_DATA_HOME XDG_STATE_HOME`,
  versionManagers: 'ASDF_DIR ASDF_DATA_DIR MISE_DATA_DIR MISE_CONFIG_DIR',
  python: `PYTHONPATH PYTHONHOME PYTHONUSERBASE PYTHONNOUSERSITE PYTHONDONTWRITEBYTECODE PY_PYTHON PY_PYTHON3 VIRTUAL_ENV
    PYENV PYENV_ROOT PYENV_HOME PYENV_VERSION CONDA_PREFIX CONDA_DEFAULT_ENV CONDA_EXE CONDA_ENVS_PATH MAMBA_ROOT_PREFIX
    UV_CACHE_DIR UV_PYTHON UV_PYTHON_INSTALL_DIR`,
  node: 'NODE_PATH NVM_DIR NVM_BIN NVM_INC NVM_HOME NVM_SYMLINK NODENV_ROOT NODENV_VERSION VOLTA_HOME',
  go: `GOROOT GOPATH GOBIN GOCACHE GOMODCACHE GOTMPDIR GOENV GOFLAGS GOTOOLCHAIN GO111MODULE GOPROXY GONOPROXY GOPRIVATE
    GOSUMDB GONOSUMDB CGO_ENABLED CGO_CFLAGS CGO_CPPFLAGS CGO_CXXFLAGS CGO_LDFLAGS`,
  java: 'JAVA_HOME JDK_HOME CLASSPATH MAVEN_HOME M2_HOME GRADLE_HOME GRADLE_USER_HOME',
  rust: 'CARGO_HOME RUSTUP_HOME RUSTUP_TOOLCHAIN RUSTC RUSTFLAGS',
  dotnet: `DOTNET_ROOT DOTNET_ROOT(x86) DOTNET_ROOT_X86 DOTNET_ROOT_X64 DOTNET_ROOT_ARM64 DOTNET_CLI_HOME DOTNET_NOLOGO
    DOTNET_CLI_TELEMETRY_OPTOUT DOTNET_ROLL_FORWARD DOTNET_SYSTEM_GLOBALIZATION_INVARIANT NUGET_PACKAGES`,
  compilers: `CC CXX AR LD CFLAGS CPPFLAGS CXXFLAGS LDFLAGS CPATH C_INCLUDE_PATH CPLUS_INCLUDE_PATH LIBRARY_PATH
    LD_LIBRARY_PATH DYLD_LIBRARY_PATH DYLD_FALLBACK_LIBRARY_PATH PKG_CONFIG_PATH CMAKE_PREFIX_PATH SDKROOT DEVELOPER_DIR
    MACOSX_DEPLOYMENT_TARGET INCLUDE LIB LIBPATH VCINSTALLDIR VSINSTALLDIR`,
  network: `HTTP_PROXY HTTPS_PROXY ALL_PROXY NO_PROXY http_proxy https_proxy all_proxy no_proxy SSL_CERT_FILE SSL_CERT_DIR
    NODE_EXTRA_CA_CERTS REQUESTS_CA_BUNDLE CURL_CA_BUNDLE GIT_SSL_CAINFO PIP_CERT CARGO_HTTP_CAINFO`,
  windows: `SystemRoot SystemDrive windir ComSpec PATHEXT OS USERNAME USERDOMAIN USERPROFILE HOMEDRIVE HOMEPATH APPDATA
    LOCALAPPDATA ProgramData ALLUSERSPROFILE PUBLIC ProgramFiles ProgramFiles(x86) ProgramFiles(Arm) ProgramW6432
    CommonProgramFiles CommonProgramFiles(x86) CommonProgramW6432 COMPUTERNAME NUMBER_OF_PROCESSORS
    PROCESSOR_ARCHITECTURE PSModulePath`
}
const TOOLCHAINS = Object.values(NAMES).flatMap((names) => names.split(/\s+/))

/** The variables of `own` that toolchains need, and `extra` unchanged. Windows ignores the case of names. */
export function passedOn(
  own: NodeJS.ProcessEnv,
  extra: readonly string[],
  platform = process.platform
): NodeJS.ProcessEnv {
  const keyOf = (text: string): string => (platform === 'win32' ? text.toUpperCase() : text)
  const passed: NodeJS.ProcessEnv = {}
  for (const [name, value = ''] of Object.entries(own)) {
    const isName = (one: string): boolean => keyOf(one) === keyOf(name)
    if (extra.some(isName)) passed[name] = value
    else if (TOOLCHAINS.some(isName)) passed[name] = withoutCredentials(name, value)
  }
  return passed
}

/** `URL` does not fit: tools accept an address without a scheme, and a password with characters that are not escaped. */
function withoutCredentials(name: string, value: string): string {
  if (/^(https?|all)_proxy$/i.test(name)) return value.replace(/^(\w+:\/\/)?.*@/s, '$1')
  // This is a list of addresses, whose paths may have an `@`.
  return /^goproxy$/i.test(name) ? value.replaceAll(/(^|[,|]|\/\/)[^/,|]*@/g, '$1') : value
}
