# Runs in a new conda environment, beside main.cpp, and makes bin/mesos-VERSION there.

# Subversion can't share an environment with the old OpenSSL. Mesos wants two of its libraries, by the names that Debian gives them.
micromamba create --yes --prefix "$PWD/subversion" --override-channels --channel conda-forge subversion=1.14
for name in libsvn_delta-1 libsvn_subr-1; do ln -s $name.so.0 subversion/lib/$name.so.1; done

build() {
  local minor=$1 checksum=$2
  local version=1.$minor.0
  local egg=mesos.scheduler-$version-py2.7-linux-x86_64.egg
  # The package is an egg, which pip can't install. It stays zipped, so nothing of it runs before its checksum is known.
  bin/easy_install --no-deps --zip-ok --multi-version --install-dir . mesos.scheduler==$version
  echo "$checksum  $egg" | sha256sum --check
  bin/python -m zipfile -e $egg unpacked
  mv unpacked/mesos/scheduler/_scheduler.so lib/libmesos-$version.so
  g++ -std=c++11 -DMINOR=$minor main.cpp -o bin/mesos-$version -Llib -Wl,--no-as-needed -lmesos-$version -lpython2.7 -ldl \
    -Wl,--allow-shlib-undefined,--disable-new-dtags,-rpath,'$ORIGIN/../lib:$ORIGIN/../subversion/lib'
  rm -r $egg unpacked
}

build 10 99bce824f0abf2c8e22a5bc4107e2286592160386475b461b19f898de16edd2d
build 11 4940ebb70894ee004cf8a12b7b66b52a351be1070ec2a4e6f7dae4ec04f8cb61
