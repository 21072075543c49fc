// A stand-in for bcryptprimitives.dll, which every Go program loads first. It fills the three gaps of Wine 8
// that Go's standard library meets, so that the released binary runs unchanged.
#include <winsock2.h>
#include <windows.h>
#include <ntsecapi.h>
#include <string.h>

#define UDP_NETRESET _WSAIOW(IOC_VENDOR, 15)
#define DISPOSITION_EX 64
#define INVALID_INFO_CLASS ((LONG)0xC0000003)

__declspec(dllexport) BOOL ProcessPrng(BYTE *data, SIZE_T size) { return RtlGenRandom(data, size); }

// Go turns off reports of expired packets on each UDP socket, and fails if it cannot.
static int socket_ioctl(SOCKET s, DWORD code, void *in, DWORD in_size, void *out, DWORD out_size, DWORD *size, void *overlapped, void *done) {
  return code == UDP_NETRESET ? 0 : WSAIoctl(s, code, in, in_size, out, out_size, size, overlapped, done);
}

static LONG (*wine_set_information)(HANDLE, void *, void *, ULONG, ULONG);

// With the status of an older Windows, os.RemoveAll falls back to a way of deleting that Wine has.
static LONG set_information(HANDLE file, void *status, void *data, ULONG size, ULONG kind) {
  return kind == DISPOSITION_EX ? INVALID_INFO_CLASS : wine_set_information(file, status, data, size, kind);
}

static void *look_up(HMODULE module, const char *name) {
  void *found = GetProcAddress(module, name);
  if (IS_INTRESOURCE(name)) return found;
  if (!strcmp(name, "WSAIoctl")) return socket_ioctl;
  if (strcmp(name, "NtSetInformationFile")) return found;
  wine_set_information = found;
  return set_information;
}

// Go finds system calls through GetProcAddress, so look_up takes its place among the program's imports.
BOOL WINAPI DllMain(HINSTANCE self, DWORD reason, void *reserved) {
  if (reason != DLL_PROCESS_ATTACH) return TRUE;
  char *program = (char *)GetModuleHandleA(NULL);
  IMAGE_NT_HEADERS *headers = (void *)(program + ((IMAGE_DOS_HEADER *)program)->e_lfanew);
  IMAGE_DATA_DIRECTORY table = headers->OptionalHeader.DataDirectory[IMAGE_DIRECTORY_ENTRY_IAT];
  void **imports = (void **)(program + table.VirtualAddress);
  for (size_t i = 0; i < table.Size / sizeof *imports; i++) {
    if (imports[i] == (void *)GetProcAddress) imports[i] = look_up;
  }
  return TRUE;
}
