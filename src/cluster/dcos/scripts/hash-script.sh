# Library: hashes the operator's scripts, such as ip-detect.

# hashScript FILE: turns CRLF into LF first, like the installer, which reads the scripts as text.
hashScript() { [ ! -f "$1" ] || sed 's/\r$//' "$1" | sha256sum | cut -d ' ' -f 1; }
