# Provides the programs that the steps of `.ci/run` need. `fetch_NAME` installs a program that is
# missing or too old, and never starts a server.

for folder in {helm,go,actionlint,etcd,kubectl,kubernetes,rclone,python,jdk}/bin usr/bin usr/sbin; do
  PATH="$scratch/$folder:$PATH"
done

# The pinned Deno on the PATH: the one that is there, or npm's package of the same version.
provide_deno() {
  if deno --version 2>/dev/null | grep "^deno $deno_version "; then return; fi
  npm install --silent --no-audit --no-fund --prefix "$scratch/deno" "deno@$deno_version"
  export PATH="$scratch/deno/node_modules/.bin:$PATH"
  # The package's own bin unpacks the executable on its first run where scripts were not allowed.
  deno --version | grep "^deno $deno_version "
}

provide() {
  if locate_tool "$1"; then return; fi
  "fetch_$1" >"$scratch/fetch.log" 2>&1 || tail "$scratch/fetch.log"
  hash -r
  locate_tool "$1"
}

# Whether the first version that a command prints is at least `minimum`.
at_least() {
  local minimum=$1 version
  shift
  command -v "$1" || return
  version=$("$@" 2>&1 | grep -oEm 1 '[0-9]+\.[0-9]+' | head -n 1)
  printf '%s\n' "$minimum" "$version" | sort -CV && return
  echo "$1 is version $version, and must be $minimum or later." && false
}

locate_tool() {
  case $1 in
    python) at_least 3.15 python3 --version && python3 -c 'import venv, ensurepip' 2>/dev/null ;;
    bundles) compgen -G "$scratch/bundles" ;;
    postgres) command -v postgres || compgen -G '/usr/lib/postgresql/*/bin/postgres' ;;
    npm) at_least 26.0 node --version && command -v npm ;;
    nats-server) at_least 2.11 nats-server --version ;;
    redis-server) at_least 6.2 redis-server --version ;;
    go) at_least 1.27 go version ;;
    helm) at_least 3.0 helm version --short ;;
    kube-apiserver) command -v kube-controller-manager && command -v kube-apiserver ;;
    javac) at_least 25.0 javac -version ;;
    mvn) at_least 3.10 mvn --batch-mode --version ;;
    *) command -v "$1" ;;
  esac
}

as_root() { if ((EUID == 0)); then "$@"; else sudo "$@"; fi; }

apt_install() {
  as_root timeout 60 apt-get update -qq || true
  as_root env DEBIAN_FRONTEND=noninteractive \
    timeout 300 apt-get install -y -qq --no-install-recommends "$@"
}

# For a package whose installation would start a server.
apt_unpack() (
  cd "$scratch"
  as_root timeout 60 apt-get update -qq || true
  timeout 120 apt-get download -qq "$1" && dpkg-deb -x "$1"_*.deb .
)

conda_install() { timeout 300 micromamba create -y -q -p "$scratch/$1" -c conda-forge "$2"; }

fetch_actionlint() { conda_install actionlint actionlint; }
fetch_chromium() { apt_install chromium; }
fetch_etcd() { conda_install etcd etcd; }
fetch_helm() { conda_install helm kubernetes-helm; }
fetch_javac() { conda_install jdk 'openjdk>=25'; }
fetch_kcat() { apt_install kcat; }
fetch_kube-apiserver() { conda_install kubernetes kubernetes-server; }
fetch_kubectl() { conda_install kubectl kubernetes-client; }
fetch_nginx() { apt_unpack nginx; }
fetch_npm() { echo "Install Node.js 26 or later, with npm." && false; }
fetch_promtool() { apt_unpack promtool || apt_unpack prometheus; }
fetch_rclone() { conda_install rclone rclone; }
fetch_python() { conda_install python 'python>=3.15'; }
fetch_wine() { echo "Install Wine 10. V8 does not start under Debian 12's Wine 8." && false; }

# An older Go downloads the required one.
fetch_go() {
  command -v go || conda_install go go-nocgo
  local root
  root=$(GOTOOLCHAIN=go1.27.5 timeout 300 go env GOROOT) && mkdir -p "$scratch/usr/bin" &&
    ln -s "$root/bin/go" "$scratch/usr/bin/go"
}

# An older Maven downloads the required one.
fetch_mvn() (
  local version=3.10.3
  command -v mvn || apt_install maven
  mkdir -p "$scratch/usr" && cd "$scratch" &&
    timeout 300 mvn -q -B dependency:copy -DoutputDirectory=. \
      -Dartifact="org.apache.maven:apache-maven:$version:tar.gz:bin" &&
    tar -xf "apache-maven-$version-bin.tar.gz" -C usr --strip-components=1
)

# Debian's is older than 2.11, and ignores `Nats-Expected-Last-Subject-Sequence-Subject`.
fetch_nats-server() {
  locate_tool go || fetch_go
  GOBIN="$scratch/usr/bin" timeout 600 go install github.com/nats-io/nats-server/v2@v2.15.4
}

# Each run rebuilds the servers' bundles, so that no step starts those of older sources.
fetch_bundles() {
  timeout 600 deno run -A tests/support/write_bundles.ts "$scratch/bundles.new" &&
    mv "$scratch/bundles.new" "$scratch/bundles"
}

# PostgreSQL is installed without a cluster.
fetch_postgres() {
  apt_install postgresql-common &&
    as_root tee -a /etc/postgresql-common/createcluster.conf <<<'create_main_cluster = false' &&
    apt_install postgresql
}

# Redis is installed without its service, which is a package of its own.
fetch_redis-server() {
  apt_install redis-tools && mkdir -p "$scratch/usr/bin" &&
    ln -s /usr/bin/redis-check-rdb "$scratch/usr/bin/redis-server"
}
